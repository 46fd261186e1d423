#include <phantomdb/sql/bind/system_relations.ipp>
