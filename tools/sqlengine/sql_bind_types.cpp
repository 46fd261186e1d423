// Instantiates the reading of type names.
#include <phantomdb/sql/bind/code_writer.ipp>
#include <phantomdb/sql/bind/type_lookup.ipp>
#include <phantomdb/sql/bind/types.ipp>
#include <phantomdb/sql/parse/column_references.ipp>
#include <phantomdb/sql/session/ddl_retry.ipp>
