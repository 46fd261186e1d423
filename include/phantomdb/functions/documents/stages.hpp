/// @file Defines what the aggregation steps `$unwind` and `$lookup` compute of one document. All paths must have been checked.
#pragma once

#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Sets the value at a path. Whatever is on the way and is not an object is replaced by one, even an array.
std::string with_nested_field(document_view document, std::string_view path, document_view value);

struct unwind_options {
    std::string_view path;
    std::string_view index_path;  ///< Unless it is empty, this field receives the index of the element.
    bool keeps_empty = false;     ///< A document with null, an empty array or no value at the path passes.
};

/// Calls `on_document` with one document for each element of the array at the path, until it returns false.
void unwind(document_view document, unwind_options const& options, function_ref<bool(std::string_view)> on_document);

/// Returns the distinct values that `$lookup` searches for: those at `localField`, with arrays replaced by their elements.
/// If there are none, it searches for null.
std::vector<document_view> local_join_keys(document_view document, std::string_view path);

/// Returns the distinct values `v` for which the filter `{path: {"$eq": v}}` matches the document.
std::vector<document_view> foreign_join_keys(document_view document, std::string_view path);

}  // namespace phantomdb::documents
