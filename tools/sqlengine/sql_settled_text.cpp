#include <phantomdb/sql/bind/settled_operators.ipp>
#include <phantomdb/sql/bind/settled_text.ipp>
