#include <phantomdb/exec/compiler/plan_compiler_windows.ipp>
