#include <phantomdb/sql/define/alter.ipp>
#include <phantomdb/sql/define/rename.ipp>
#include <phantomdb/sql/define/reservable.ipp>
