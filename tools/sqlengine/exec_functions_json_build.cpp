#include <phantomdb/functions/json_build.ipp>
