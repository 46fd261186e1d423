#include <phantomdb/sql/dispatch/error_disclosure.ipp>
#include <phantomdb/sql/session/catalog_names.ipp>
