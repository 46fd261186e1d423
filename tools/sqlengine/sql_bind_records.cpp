// Instantiates the part of the SQL binder that binds records.
#include <phantomdb/sql/bind/column_part.ipp>
#include <phantomdb/sql/bind/record.ipp>
#include <phantomdb/sql/bind/record_function.ipp>
