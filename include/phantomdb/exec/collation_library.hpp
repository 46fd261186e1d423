/// @file Defines `collation_library`: the way to ICU, which only the SQL library links (sql/collation/icu.ipp).
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

/// Thread-safe.
struct collation_library {
    /// Bytes whose order is that of the texts in `locale`. They end with their only zero; with `keeps_text` the text follows, to break ties.
    std::string_view (*sort_key)(arena& memory, std::string_view text, std::string_view locale, bool keeps_text);
    std::string_view (*change_case)(arena& memory, std::string_view text, std::string_view locale, bool to_upper);
    /// Sort keys of different versions cannot be compared.
    std::string (*version)(std::string_view locale);
};

/// Set before `main` in programs with SQL.
inline collation_library const* linked_collations = nullptr;
inline std::string (*linked_unaccent)(std::string_view text) = nullptr;

/// 0A000 in a program without SQL.
inline collation_library const& collations() {
    if (linked_collations == nullptr) raise(errc::feature_not_supported, "collations need the library phantomdb::sql");
    return *linked_collations;
}

}  // namespace phantomdb::exec
