#include <phantomdb/sql/index/definition.ipp>
#include <phantomdb/sql/index/implication.ipp>
#include <phantomdb/sql/index/planning.ipp>
