#include <phantomdb/functions/json.ipp>
