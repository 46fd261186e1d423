// Instantiates the part of the SQL binder that binds whole statements and changes of rows.
#include <phantomdb/sql/bind/change.ipp>
#include <phantomdb/sql/bind/conflict_target.ipp>
#include <phantomdb/sql/bind/current_of.ipp>
#include <phantomdb/sql/bind/description_change.ipp>
#include <phantomdb/sql/bind/inheritance.ipp>
#include <phantomdb/sql/bind/insert.ipp>
#include <phantomdb/sql/bind/merge.ipp>
#include <phantomdb/sql/bind/range_call.ipp>
#include <phantomdb/sql/bind/sample.ipp>
#include <phantomdb/sql/bind/statement.ipp>
#include <phantomdb/sql/bind/system_columns.ipp>
