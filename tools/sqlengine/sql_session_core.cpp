#include <phantomdb/sql/dispatch/core.ipp>
#include <phantomdb/sql/dispatch/session_context.ipp>
#include <phantomdb/sql/dispatch/transaction.ipp>
#include <phantomdb/sql/dispatch/two_phase.ipp>
#include <phantomdb/sql/session/name_context.ipp>
