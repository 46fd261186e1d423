/// @file Defines how `$lookup` joins documents with those of another collection. Private to this folder.
#pragma once

#include <phantomdb/sql/documents/selection.hpp>

namespace phantomdb::sql {

/// The checked members of a `$lookup` step. It borrows from the step.
struct lookup_step {
    /// Throws `invalid_parameter_value` if the step is malformed, and `feature_not_supported` for `let`.
    explicit lookup_step(document_view members);

    std::string_view from, as;
    std::string_view local_path, foreign_path;  ///< Both are empty if only the pipeline selects documents.
};

/// Returns a query with one row for each of `local`, in the same order. Its column `doc` is the local document, and `found` is an
/// array of the matching documents of `foreign`, ordered by `_id`. `foreign` may be a stand-in without a table.
std::string join_collections(document_selection const& local, document_request const& foreign, lookup_step const& step);

}  // namespace phantomdb::sql
