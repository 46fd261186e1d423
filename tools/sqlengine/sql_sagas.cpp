#include <phantomdb/sql/sagas/functions.ipp>
#include <phantomdb/sql/sagas/json_forms.ipp>
#include <phantomdb/sql/sagas/service.ipp>
#include <phantomdb/sql/sagas/views.ipp>
