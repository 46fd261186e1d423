#include <phantomdb/sql/define/vacuum.ipp>
