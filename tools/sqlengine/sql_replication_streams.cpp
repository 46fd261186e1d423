#include <phantomdb/sql/replication/change_applier.ipp>
#include <phantomdb/sql/replication/publisher.ipp>
#include <phantomdb/sql/replication/subscriber.ipp>
