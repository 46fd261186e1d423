#include <phantomdb/exec/compiler/plan_compiler_joins.ipp>
