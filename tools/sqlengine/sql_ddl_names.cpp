#include <phantomdb/sql/define/expressions.ipp>
#include <phantomdb/sql/define/names.ipp>
#include <phantomdb/sql/dispatch/statement_table.ipp>
