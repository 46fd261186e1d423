// Instantiates the tracing of values through bound statements.
#include <phantomdb/sql/bind/lineage.ipp>
