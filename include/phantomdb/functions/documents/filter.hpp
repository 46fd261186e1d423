/// @file Defines filters in JSON: which are well formed, and which documents they match. docs/guides/documents.md has the rules.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Throws 22023 for unknown operators and wrong operands, 2201B for a wrong regular expression.
/// Throws `feature_not_supported` for `$text`, which needs a collection's index.
void check_filter(document_view filter);
/// Checks a filter that may have `$text`, and returns whether it does. `matches` does not take such a filter.
bool check_collection_filter(document_view filter);
/// The filter must have been checked.
bool matches(document_view document, document_view filter);

/// Whether a condition is an object of operators, such as `{"$gt": 1}`, and not a value or a filter.
bool has_operators(document_view condition);
/// Whether it is one of the operators that an index can serve: `$eq $in $gt $gte $lt $lte`.
bool is_comparison(std::string_view word);
/// `{path: {word: operand}}` for such an operator: `phantom.holds`. Checks its arguments.
bool holds(document_view document, std::string_view path, std::string_view word, document_view operand);

/// The condition of `$elemMatch` and `$pull`: operators, a filter, or a value.
void check_element_condition(document_view condition);
bool element_meets(document_view element, document_view condition);

/// The document that has the equalities of a checked filter.
std::string equalities_of(document_view filter);

/// Searches text for a regular expression; `letters` are those of `$options`.
bool has_pattern(std::string_view text, std::string_view pattern, std::string_view letters = {});

}  // namespace phantomdb::documents
