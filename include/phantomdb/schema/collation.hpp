/// @file Defines `collation_descriptor`: an order of text. Columns hold copies, as a collation's order never changes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::schema {

inline constexpr std::uint32_t default_collation_id = 100, c_collation_id = 950, posix_collation_id = 951;

struct collation_descriptor {
    std::uint32_t id = default_collation_id;
    std::string name{};
    std::string locale{};       ///< as it was given; empty for the database's default
    bool of_icu = false;        ///< the provider that is shown; ICU orders for both
    bool deterministic = true;  ///< only texts of the same bytes are equal
    std::uint32_t owner = 0;

    /// Without the encoding of "en_US.utf8", which has several spellings.
    std::string_view icu_locale() const { return std::string_view(locale).substr(0, locale.find('.')); }
    bool is_default() const { return id == default_collation_id; }
    bool is_bytewise() const {
        return !of_icu && (locale.empty() || locale == "C" || locale == "POSIX" || locale.starts_with("C."));
    }
};

}  // namespace phantomdb::schema
