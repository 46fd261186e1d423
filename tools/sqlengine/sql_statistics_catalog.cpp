#include <phantomdb/sql/define/statistics.ipp>
#include <phantomdb/sql/statistics/column_group.ipp>
#include <phantomdb/sql/system/planner_statistics.ipp>
