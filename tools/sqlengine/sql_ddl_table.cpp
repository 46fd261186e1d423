#include <phantomdb/sql/define/builder.ipp>
#include <phantomdb/sql/define/inheritance.ipp>
#include <phantomdb/sql/define/inherited_definition.ipp>
#include <phantomdb/sql/define/rows.ipp>
#include <phantomdb/sql/define/storage_options.ipp>
#include <phantomdb/sql/define/table.ipp>
