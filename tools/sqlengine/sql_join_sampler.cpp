#include <phantomdb/sql/estimation/join_sampler.ipp>
