// Instantiates the reading of type names.
#include <phantomdb/sql/bind/types.ipp>
