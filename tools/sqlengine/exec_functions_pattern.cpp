#include <phantomdb/functions/pattern.ipp>
