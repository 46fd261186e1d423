#include <phantomdb/sql/statistics/join_sampler.ipp>
