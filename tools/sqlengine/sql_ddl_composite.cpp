// Instantiates the types made by CREATE TYPE … AS (…).
#include <phantomdb/sql/define/composite.ipp>
#include <phantomdb/sql/define/composite_uses.ipp>
#include <phantomdb/sql/define/range_type.ipp>
