#include <phantomdb/sql/session/query.ipp>
#include <phantomdb/sql/session/reader_barriers.ipp>
