#include <phantomdb/functions/regex.ipp>
