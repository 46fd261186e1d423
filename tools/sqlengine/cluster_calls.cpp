#include <phantomdb/cluster/call_host.ipp>
#include <phantomdb/sql/leader_duties.ipp>
