#include <phantomdb/exec/compiler/plan_compiler_constants.ipp>
