// Instantiates the reading of type names.
#include <phantomdb/sql/parse/types.ipp>
