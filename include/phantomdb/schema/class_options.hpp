/// @file Defines how an index stores the options of its operator classes, such as `siglen`. They are only shown.
///
/// They are the entries of `index_descriptor::options` that begin with the position of their key: `0.siglen=32`.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {

inline std::string class_option_prefix(std::size_t key) { return std::to_string(key) + '.'; }

/// Returns each option of a key as `name=value`.
inline std::vector<std::string_view> class_options(index_descriptor const& index, std::size_t key) {
    std::vector<std::string_view> options;
    std::string const prefix = class_option_prefix(key);
    for (std::string_view const option : index.options) {
        if (option.starts_with(prefix)) options.push_back(option.substr(prefix.size()));
    }
    return options;
}

/// Returns the options of the WITH clause.
inline std::vector<std::string_view> storage_parameters(index_descriptor const& index) {
    std::vector<std::string_view> options;
    for (std::string_view const option : index.options) {
        if (option.find('.') > option.find('=')) options.push_back(option);
    }
    return options;
}

}  // namespace phantomdb::schema
