// Instantiates the part of the SQL binder that binds queries.
#include <phantomdb/sql/bind/from.ipp>
#include <phantomdb/sql/bind/function_scan.ipp>
#include <phantomdb/sql/bind/grouping.ipp>
#include <phantomdb/sql/bind/join.ipp>
#include <phantomdb/sql/bind/locking.ipp>
#include <phantomdb/sql/bind/names.ipp>
#include <phantomdb/sql/bind/postponed_targets.ipp>
#include <phantomdb/sql/bind/select.ipp>
#include <phantomdb/sql/bind/set.ipp>
#include <phantomdb/sql/bind/target.ipp>
#include <phantomdb/sql/bind/with.ipp>
