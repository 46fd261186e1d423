#include <phantomdb/server/faults.ipp>
