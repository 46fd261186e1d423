// Instantiates the part of the SQL binder that binds changes through views.
#include <phantomdb/sql/bind/changed_view.ipp>
