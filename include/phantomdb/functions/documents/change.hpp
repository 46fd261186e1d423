/// @file Defines changes in JSON, such as `{"$inc": {"age": 1}}`. docs/guides/documents.md has the rules.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Throws 22023 for unknown operators, wrong operands, and paths that overlap: jsonb does not keep their order.
void check_change(document_view change);

/// The document after a checked change. Throws 22023 where a value does not fit its operator, or `_id` would change. O(paths × size).
std::string changed(document_view document, document_view change);

/// Throws 22023 if a path is given twice, or beside one that it leads into.
void refuse_overlap(std::vector<std::string_view> paths);

}  // namespace phantomdb::documents
