#include <phantomdb/sql/session/transaction_outcome.ipp>
#include <phantomdb/sql/shards/cluster_goals.ipp>
#include <phantomdb/sql/system/cluster_tables.ipp>
