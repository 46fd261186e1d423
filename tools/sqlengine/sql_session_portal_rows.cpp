#include <phantomdb/sql/session/portal_rows.ipp>
