/// @file Defines paths into documents (`orders.items.price`, `tags.0`): which values they reach, and copies with one value replaced.
///
/// All functions of this folder are pure and thread-safe. Documents are returned as jsonb bytes; views borrow from the arguments.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/value/document_view.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::documents {

using maybe_value = std::optional<document_view>;

inline constexpr std::string_view empty_object{"\x08\x00", 2};
/// Of paths, and of filters inside each other.
inline constexpr std::size_t most_steps = 100;

/// Throws 22023.
[[noreturn]] void refuse(std::string const& message, std::string hint = {});
/// JSON text for messages, cut where it is long.
std::string excerpt(document_view value);
/// Nothing unless the value is a whole number that a bigint holds.
std::optional<std::int64_t> whole_number(document_view value);
/// Nothing unless the step is all digits.
std::optional<std::size_t> array_place(std::string_view step);

/// The first step, and the rest.
inline std::pair<std::string_view, std::string_view> split_path(std::string_view path) {
    std::size_t const dot = path.find('.');
    return {path.substr(0, dot), dot == path.npos ? std::string_view() : path.substr(dot + 1)};
}
/// Returns the number of steps. Throws 22023 for an empty step, one that begins with `$`, or too many.
std::size_t check_path(std::string_view path);

/// Whether `test` holds for a value at the end of a checked path. It is called with nothing for each dead end.
bool any_at(document_view document, std::string_view path, function_ref<bool(maybe_value)> test);

/// What an index holds for a document: the values and elements at the path, ascending, none twice, at least one. Null, a dead end and an
/// empty array are "nothing", which comes last.
void indexed_values(document_view document, std::string_view path, std::vector<maybe_value>& into);
/// The first of those: `phantom.path`.
maybe_value least_value(document_view document, std::string_view path);

/// The one value at a path, which enters arrays by numbers alone.
maybe_value value_at(document_view document, std::string_view path);
/// An object with this member, or without it. O(size).
std::string with_member(document_view object, std::string_view key, maybe_value value);
/// Sets `value_at`, making objects on the way; removes a value that is there if given nothing. 22023 where a scalar is in the way.
std::string with_value_at(document_view document, std::string_view path, maybe_value value);

}  // namespace phantomdb::documents
