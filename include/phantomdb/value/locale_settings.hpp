/// @file Refuses the formats that depend on `lc_monetary`, `lc_numeric` or `lc_time`, where the session's locale would change them.
///
/// Values are read and written as in the locale "C". Any locale can be set, since most statements do not depend on it.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb {

/// Updates `settings.localized` for a new value of one of the three settings, whose name is in lower case.
inline void apply_locale_setting(format_settings& settings, std::string_view name, std::string_view locale) {
    std::string_view const region = locale.substr(0, locale.find('.'));
    bool const is_c = region.empty() || region == "C" || region == "POSIX";
    bool const is_american = region == "en_US" || region == "en-US";
    auto const mark = [&](localized_text text, bool is_as_in_c) {
        auto const bit = static_cast<std::uint8_t>(text);
        settings.localized =
            static_cast<std::uint8_t>(is_as_in_c ? settings.localized & ~bit : settings.localized | bit);
    };
    if (name == "lc_numeric") mark(localized_text::separators, is_c || is_american);
    if (name == "lc_time") mark(localized_text::date_names, is_c || is_american || region == "en_GB");
    if (name == "lc_monetary") {
        mark(localized_text::money, is_c || is_american);
        mark(localized_text::currency_symbol, is_c);
    }
}

/// Throws `feature_not_supported` if the session's locale would change this kind of text.
inline void refuse_localized(format_settings const& settings, localized_text text) {
    if ((settings.localized & static_cast<std::uint8_t>(text)) == 0) return;
    char const* message = "type money is only supported with lc_monetary \"C\" or \"en_US\"";
    if (text == localized_text::currency_symbol) message = "pattern L is only supported with lc_monetary \"C\"";
    if (text == localized_text::separators)
        message = "patterns D and G are only supported with lc_numeric \"C\" or \"en_US\"";
    if (text == localized_text::date_names)
        message = "prefix TM is only supported with lc_time \"C\", \"en_US\" or \"en_GB\"";
    raise(errc::feature_not_supported, message);
}

}  // namespace phantomdb
