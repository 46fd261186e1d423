#include <phantomdb/functions/bytes.ipp>
