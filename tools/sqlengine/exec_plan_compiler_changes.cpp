#include <phantomdb/exec/compiler/plan_compiler_changes.ipp>
#include <phantomdb/exec/compiler/plan_compiler_effects.ipp>
