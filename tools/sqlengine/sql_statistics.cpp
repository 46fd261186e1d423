#include <phantomdb/sql/statistics/column_condition.ipp>
#include <phantomdb/sql/statistics/column_statistics.ipp>
#include <phantomdb/sql/statistics/row_sample.ipp>
#include <phantomdb/sql/statistics/sample_evaluator.ipp>
#include <phantomdb/sql/statistics/table_estimator.ipp>
#include <phantomdb/sql/statistics/table_statistics.ipp>
