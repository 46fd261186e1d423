/// @file Defines the positional steps in the paths of a change: `$`, `$[]` and `$[name]`.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Returns whether the step is `$[]` or `$[name]`.
inline bool selects_elements(std::string_view step) { return step.starts_with("$[") && step.ends_with(']'); }

/// Works like `check_path`, but also accepts positional steps after the first step, and `$` once.
std::size_t check_positional_path(std::string_view path);

/// Returns whether a path of a checked change has the step `$`.
bool has_matched_position(document_view change);

/// Returns the index that `$` stands for: that of the first array element which satisfied the checked filter.
/// Throws `invalid_parameter_value` if there is none, or if the conditions of the filter disagree about it.
std::size_t matched_position(document_view document, document_view filter);

/// Throws `invalid_parameter_value` unless each of the filters tests one name of its own. JSON null stands for no filters.
void check_array_filters(document_view filters);
/// Throws `invalid_parameter_value` unless the checked filters define exactly the names that the checked change uses.
void check_array_filter_names(document_view filters, document_view change);

/// Selects the elements for `$[]` or `$[name]`. It borrows the step and the checked filters.
class element_selector {
public:
    /// Throws `invalid_parameter_value` if no filter defines the name.
    element_selector(std::string_view step, document_view filters);

    bool selects(document_view element) const;

private:
    std::string_view name_;
    maybe_value filter_;
};

}  // namespace phantomdb::documents
