#include <phantomdb/sql/dispatch/query.ipp>
#include <phantomdb/sql/session/reader_barriers.ipp>
