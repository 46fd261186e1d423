#include <phantomdb/functions/text.ipp>
