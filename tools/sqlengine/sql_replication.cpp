#include <phantomdb/sql/define/replication.ipp>
#include <phantomdb/sql/replication/feed_functions.ipp>
#include <phantomdb/sql/replication/views.ipp>
