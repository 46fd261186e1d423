#include <phantomdb/server/monitoring.ipp>
#include <phantomdb/server/span_export.ipp>
