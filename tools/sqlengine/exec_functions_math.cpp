#include <phantomdb/functions/math.ipp>
