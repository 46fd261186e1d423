#include <phantomdb/functions/uuids.ipp>
