#include <phantomdb/sql/debug/commands.ipp>
#include <phantomdb/sql/debug/debugged_plan.ipp>
#include <phantomdb/sql/debug/debugger.ipp>
#include <phantomdb/sql/debug/views.ipp>
