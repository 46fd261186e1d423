#include <phantomdb/sql/session/catalog_names.ipp>
#include <phantomdb/sql/session/error_disclosure.ipp>
