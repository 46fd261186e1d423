#include <phantomdb/sql/session/lazy_query.ipp>
