#include <phantomdb/server/admission.ipp>
#include <phantomdb/server/connection.ipp>
