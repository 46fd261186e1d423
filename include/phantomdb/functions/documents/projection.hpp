/// @file Defines what `fields`, `$project` and `$group` compute of one document.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// A formula is `"$path"`, a constant, or an object or array of formulas. Throws 22023 for operators and wrong paths.
void check_formula(document_view formula);
/// Its value; empty where the path leads nowhere. A path through an array gives an array.
std::string computed(document_view document, document_view formula);

/// `fields` has 1, 0 or a formula for each path. Throws 22023 where it both keeps and drops, `_id` aside.
void check_projection(document_view fields);
std::string projected(document_view document, document_view fields);

}  // namespace phantomdb::documents
