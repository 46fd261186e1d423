#include <phantomdb/functions/temporal.ipp>
