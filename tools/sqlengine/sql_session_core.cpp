#include <phantomdb/sql/dispatch/core.ipp>
#include <phantomdb/sql/dispatch/transaction.ipp>
#include <phantomdb/sql/dispatch/two_phase.ipp>
