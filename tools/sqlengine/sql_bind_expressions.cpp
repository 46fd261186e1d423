// Instantiates the part of the SQL binder that binds expressions.
#include <phantomdb/sql/bind/array.ipp>
#include <phantomdb/sql/bind/call.ipp>
#include <phantomdb/sql/bind/call_notation.ipp>
#include <phantomdb/sql/bind/coerce.ipp>
#include <phantomdb/sql/bind/compare.ipp>
#include <phantomdb/sql/bind/expression.ipp>
#include <phantomdb/sql/bind/operator_call.ipp>
#include <phantomdb/sql/bind/routine_call.ipp>
#include <phantomdb/sql/bind/variables.ipp>
#include <phantomdb/sql/bind/volatile_case.ipp>
#include <phantomdb/sql/bind/window.ipp>
