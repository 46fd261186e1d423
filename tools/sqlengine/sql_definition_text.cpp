#include <phantomdb/sql/system/definition_text.ipp>
#include <phantomdb/sql/system/expression_spelling.ipp>
#include <phantomdb/sql/system/expression_uses.ipp>
