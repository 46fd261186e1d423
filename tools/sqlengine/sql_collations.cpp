#include <phantomdb/sql/collation/apply.ipp>
#include <phantomdb/sql/collation/icu.ipp>
#include <phantomdb/sql/collation/unaccent.ipp>
#include <phantomdb/sql/define/collation.ipp>
