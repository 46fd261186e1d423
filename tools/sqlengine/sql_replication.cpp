#include <phantomdb/sql/replication/define.ipp>
#include <phantomdb/sql/replication/feed_functions.ipp>
#include <phantomdb/sql/replication/views.ipp>
