#include <phantomdb/sql/dispatch/extended_query.ipp>
#include <phantomdb/sql/dispatch/session.ipp>
#include <phantomdb/sql/dispatch/statement.ipp>
