#include <phantomdb/sql/session/cursor_origin.ipp>
#include <phantomdb/sql/session/portal_rows.ipp>
