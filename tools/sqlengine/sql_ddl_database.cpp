#include <phantomdb/sql/define/database.ipp>
#include <phantomdb/sql/define/database_copy.ipp>
