#include <phantomdb/functions/arithmetic.ipp>
