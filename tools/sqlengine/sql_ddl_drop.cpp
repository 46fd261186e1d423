#include <phantomdb/sql/define/drop.ipp>
#include <phantomdb/sql/define/object_parts.ipp>
