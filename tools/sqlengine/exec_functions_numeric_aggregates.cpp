#include <phantomdb/functions/numeric_aggregates.ipp>
