#include <phantomdb/sql/monitor/metrics.ipp>
#include <phantomdb/sql/monitor/node_views.ipp>
#include <phantomdb/sql/monitor/session_views.ipp>
#include <phantomdb/sql/monitor/statement_views.ipp>
