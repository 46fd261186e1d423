#include <phantomdb/sql/define/definition_text.ipp>
#include <phantomdb/sql/define/expression_spelling.ipp>
#include <phantomdb/sql/define/expression_uses.ipp>
