/// @file Defines how the Parquet reader and writer make names distinct, and name columns in errors and notes.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace phantomdb::formats::parquet {

/// Appends `_2`, `_3` and so on to each repetition of a name, and avoids the names that already exist.
inline std::vector<std::string> distinct_names(std::vector<std::string> names) {
    std::map<std::string, std::size_t> last_suffix;  // It is 0 until the name has occurred.
    for (std::string const& name : names) last_suffix[name] = 0;
    for (std::string& name : names) {
        std::size_t& suffix = last_suffix[name];
        if (++suffix == 1) continue;
        while (!last_suffix.emplace(name + "_" + std::to_string(suffix), 1).second) ++suffix;
        name += "_" + std::to_string(suffix);
    }
    return names;
}

inline std::string column_label(std::string const& name) { return "column \"" + name + "\""; }

/// Puts the column in front of the message, unless the statement was canceled.
inline void name_column_in(error& failure, std::string const& name) {
    if (failure.code == errc::query_canceled) return;
    failure.message = column_label(name) + ": " + failure.message;
    failure.column_name = name;
}

}  // namespace phantomdb::formats::parquet
