/// @file Defines the keys of path indexes: expressions of the form `phantom.path(column, 'a.b')`.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <string_view>
#include <vector>

namespace phantomdb::schema {

struct key_path {
    std::int16_t document = -1;  ///< the column; -1: the key is no path
    std::string_view path;       ///< borrowed from the key

    explicit operator bool() const { return document >= 0; }
};

key_path path_of(index_key const& key);
/// One for each key; empty if none of them is a path.
std::vector<key_path> paths_of(index_descriptor const& index);
/// The key that SQL would make of `expression`, for programs without a parser.
index_key make_path_key(key_path wanted, std::string expression);

}  // namespace phantomdb::schema
