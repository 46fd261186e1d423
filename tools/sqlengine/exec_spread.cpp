#include <phantomdb/exec/compiler/plan_compiler_fragments.ipp>
#include <phantomdb/exec/spread/fragment_choice.ipp>
#include <phantomdb/plan/fragments.ipp>
#include <phantomdb/sql/spread/holder.ipp>
