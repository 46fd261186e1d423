/// @file Defines `collation_library`: the way to ICU, which only the SQL library links (sql/collation/icu.ipp).
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// The locale in which only ASCII letters have a case. It needs no ICU.
inline constexpr std::string_view ascii_locale = "C";

/// Thread-safe.
struct collation_library {
    /// Bytes whose order is that of the texts in `locale`. They end with their only zero; with `keeps_text` the text follows, to break ties.
    std::string_view (*sort_key)(arena& memory, std::string_view text, std::string_view locale, bool keeps_text);
    std::string_view (*change_case)(arena& memory, std::string_view text, std::string_view locale, bool to_upper);
    /// Sort keys of different versions cannot be compared.
    std::string (*version)(std::string_view locale);
    std::string_view (*title_case)(arena& memory, std::string_view text, std::string_view locale);
};

/// Set before `main` in programs with SQL.
inline collation_library const* linked_collations = nullptr;
inline std::string (*linked_unaccent)(std::string_view text) = nullptr;
/// Throws `invalid_parameter_value` unless `form` is NFC, NFD, NFKC or NFKD.
inline std::string (*linked_normalize)(std::string_view text, std::string_view form) = nullptr;
/// Returns the first and last character of each range that has a Unicode property, such as `Script=Greek`; none for an
/// unknown property.
inline std::vector<std::pair<char32_t, char32_t>> (*linked_unicode_property)(std::string_view name) = nullptr;

/// 0A000 in a program without SQL.
inline collation_library const& collations() {
    if (linked_collations == nullptr) raise(errc::feature_not_supported, "collations need the library phantomdb::sql");
    return *linked_collations;
}

}  // namespace phantomdb::exec
