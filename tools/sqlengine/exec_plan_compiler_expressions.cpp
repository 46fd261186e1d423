#include <phantomdb/exec/compiler/plan_compiler_expressions.ipp>
