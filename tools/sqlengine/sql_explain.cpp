#include <phantomdb/sql/dispatch/explain.ipp>
