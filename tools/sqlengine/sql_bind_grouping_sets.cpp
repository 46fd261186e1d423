// Instantiates the part of the SQL binder that binds grouping sets and ordered-set aggregates.
#include <phantomdb/sql/bind/grouping_sets.ipp>
#include <phantomdb/sql/bind/ordered_set.ipp>
