#include <phantomdb/sql/bind/implication.ipp>
#include <phantomdb/sql/define/index_definition.ipp>
#include <phantomdb/sql/index/planning.ipp>
