#include <phantomdb/sql/session/compile.ipp>
