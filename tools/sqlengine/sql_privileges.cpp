#include <phantomdb/sql/define/owned.ipp>
#include <phantomdb/sql/define/privileges.ipp>
