#include <phantomdb/sql/copy/advice.ipp>
#include <phantomdb/sql/copy/binary.ipp>
#include <phantomdb/sql/copy/condition.ipp>
#include <phantomdb/sql/copy/copy.ipp>
#include <phantomdb/sql/copy/format.ipp>
