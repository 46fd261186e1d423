#include <phantomdb/functions/numeric_math.ipp>
