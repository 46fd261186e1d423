#include <phantomdb/functions/extreme_aggregates.ipp>
