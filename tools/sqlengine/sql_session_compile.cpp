#include <phantomdb/sql/dispatch/compile.ipp>
