#include <phantomdb/functions/format.ipp>
