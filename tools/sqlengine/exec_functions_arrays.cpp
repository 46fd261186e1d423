#include <phantomdb/functions/arrays.ipp>
