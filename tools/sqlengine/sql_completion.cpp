#include <phantomdb/sql/completion.ipp>
#include <phantomdb/sql/completion/statement_outline.ipp>
