#include <phantomdb/sql/estimation/sample_evaluator.ipp>
#include <phantomdb/sql/estimation/table_estimator.ipp>
#include <phantomdb/sql/estimation/table_statistics.ipp>
#include <phantomdb/sql/statistics/column_condition.ipp>
#include <phantomdb/sql/statistics/column_statistics.ipp>
#include <phantomdb/sql/statistics/row_sample.ipp>
