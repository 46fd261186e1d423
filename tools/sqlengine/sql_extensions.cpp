#include <phantomdb/sql/define/extensions.ipp>
#include <phantomdb/sql/system/built_ins.ipp>
