#include <phantomdb/sql/session/core.ipp>
#include <phantomdb/sql/session/transaction.ipp>
#include <phantomdb/sql/session/two_phase.ipp>
