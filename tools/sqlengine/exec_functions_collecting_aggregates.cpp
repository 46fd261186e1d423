#include <phantomdb/functions/collecting_aggregates.ipp>
