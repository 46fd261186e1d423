#include <phantomdb/sql/define/alter.ipp>
#include <phantomdb/sql/define/alter_column_type.ipp>
#include <phantomdb/sql/define/alter_columns.ipp>
#include <phantomdb/sql/define/alter_constraints.ipp>
#include <phantomdb/sql/define/alter_drop_column.ipp>
#include <phantomdb/sql/define/alter_storage.ipp>
#include <phantomdb/sql/define/rename.ipp>
#include <phantomdb/sql/define/reservable.ipp>
