/// @file Defines `written_type`: the name of a type in a string, as regtype takes it. Private to the library.
#pragma once

#include <phantomdb/base/error.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// `timestamp(3) with time zone[]` is an array of pg_catalog.timestamptz.
struct written_type {
    std::vector<std::string> parts;  ///< at least one
    bool is_array = false;
};

/// Reads a type without the SQL parser. 42601.
written_type read_written_type(std::string_view written);

inline error invalid_type_name(std::string_view written) {
    return {errc::syntax_error, "invalid type name \"" + std::string(written) + "\""};
}

}  // namespace phantomdb::sql
