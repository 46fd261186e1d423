#include <phantomdb/sql/dispatch/utility.ipp>
