#include <phantomdb/sql/shards/balancer.ipp>
#include <phantomdb/sql/shards/commands.ipp>
#include <phantomdb/sql/shards/table_places.ipp>
