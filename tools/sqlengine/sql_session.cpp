#include <phantomdb/sql/dispatch/session.ipp>
