#include <phantomdb/exec/vector/plan_compiler_joins.ipp>
