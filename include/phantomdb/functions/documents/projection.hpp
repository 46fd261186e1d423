/// @file Defines projections, which reshape one document: the option `fields`, and the steps `$project` and `$addFields`.
///
/// A projection maps paths to actions. `{"a": {"b": 1}}` means the same as `{"a.b": 1}`, and a path applies to every element of the
/// arrays on its way.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// `fields` has 1, 0, `$slice` or an expression for each path. Throws `invalid_parameter_value` if paths overlap, or if it both
/// keeps and drops paths other than `_id`.
void check_projection(document_view fields);
/// Checks a projection, in which `$slice` must be the expression.
void check_project_step(document_view fields);
std::string projected(document_view document, document_view fields);

/// `fields` has an expression for each path. Throws `invalid_parameter_value` if paths overlap.
void check_added_fields(document_view fields);
/// A missing value removes its field.
std::string with_added_fields(document_view document, document_view fields);

}  // namespace phantomdb::documents
