#include <phantomdb/sql/documents/bind.ipp>
#include <phantomdb/sql/documents/request.ipp>
#include <phantomdb/sql/documents/selection.ipp>
#include <phantomdb/sql/documents/steps.ipp>
