#include <phantomdb/exec/vector/plan_compiler_changes.ipp>
#include <phantomdb/exec/vector/plan_compiler_effects.ipp>
