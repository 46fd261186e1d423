#include <phantomdb/exec/compiler/plan_compiler_operators.ipp>
