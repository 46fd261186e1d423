// Instantiates what keeps stored SQL meaning the same across DDL statements.
#include <phantomdb/sql/define/bound_body.ipp>
#include <phantomdb/sql/define/stored_meaning.ipp>
