#include <phantomdb/plan/optimizer.ipp>
