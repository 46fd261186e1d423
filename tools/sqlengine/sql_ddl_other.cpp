#include <phantomdb/sql/define/comment.ipp>
#include <phantomdb/sql/define/descriptions.ipp>
#include <phantomdb/sql/define/materialized_view.ipp>
#include <phantomdb/sql/define/role.ipp>
#include <phantomdb/sql/define/schema.ipp>
#include <phantomdb/sql/define/sequence.ipp>
#include <phantomdb/sql/define/view.ipp>
