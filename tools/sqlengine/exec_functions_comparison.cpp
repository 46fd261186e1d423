#include <phantomdb/functions/comparison.ipp>
