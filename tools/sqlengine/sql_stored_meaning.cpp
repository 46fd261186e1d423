// Instantiates what keeps stored SQL meaning the same across DDL statements.
#include <phantomdb/sql/routine/bound_body.ipp>
#include <phantomdb/sql/routine/stored_meaning.ipp>
