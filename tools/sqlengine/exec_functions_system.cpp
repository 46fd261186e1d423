#include <phantomdb/functions/system.ipp>
