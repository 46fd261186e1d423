/// @file Defines what the system knows about the classes and the case of characters beyond ASCII.
///
/// POSIX systems have a UTF-8 locale for that. The C library of Windows stops at 16 bits, so builds with ICU derive the
/// classes from Unicode's properties, in the way that glibc's locales do.
#pragma once

#if !defined(_WIN32)
#include <clocale>
#include <cwctype>
#if defined(__APPLE__)
#include <xlocale.h>
#endif
#elif defined(PHANTOMDB_HAS_ICU)
#include <unicode/uchar.h>
#endif

#include <functional>
#include <optional>
#include <string>

namespace phantomdb::env {

/// Returns the test for a POSIX class such as "alpha". These three return nothing if the system does not know Unicode.
inline std::function<bool(char32_t)> character_class(std::string const& name);
inline std::optional<char32_t> lower_case(char32_t c);
inline std::optional<char32_t> upper_case(char32_t c);

#if !defined(_WIN32)

namespace detail {

inline locale_t unicode_locale() {
    static auto* const locale = [] {
        for (char const* name : {"C.UTF-8", "C.utf8", "en_US.UTF-8"}) {
            if (locale_t candidate = ::newlocale(LC_CTYPE_MASK, name, nullptr)) return candidate;
        }
        return locale_t{};
    }();
    return locale;
}

}  // namespace detail

inline std::function<bool(char32_t)> character_class(std::string const& name) {
    auto* const locale = detail::unicode_locale();
    if (locale == nullptr) return {};
    return [locale, type = ::wctype_l(name.c_str(), locale)](char32_t c) {
        return ::iswctype_l(static_cast<wint_t>(c), type, locale) != 0;
    };
}

inline std::optional<char32_t> lower_case(char32_t c) {
    auto* const locale = detail::unicode_locale();
    if (locale == nullptr) return std::nullopt;
    return static_cast<char32_t>(::towlower_l(static_cast<wint_t>(c), locale));
}

inline std::optional<char32_t> upper_case(char32_t c) {
    auto* const locale = detail::unicode_locale();
    if (locale == nullptr) return std::nullopt;
    return static_cast<char32_t>(::towupper_l(static_cast<wint_t>(c), locale));
}

#elif defined(PHANTOMDB_HAS_ICU)

inline std::function<bool(char32_t)> character_class(std::string const& name) {
    static constexpr auto is_letter = [](UChar32 c) { return u_isUAlphabetic(c) || u_isdigit(c); };
    static constexpr auto is_control = [](UChar32 c) {
        return (U_GET_GC_MASK(c) & (U_GC_CC_MASK | U_GC_ZL_MASK | U_GC_ZP_MASK)) != 0;
    };
    static constexpr auto is_printable = [](UChar32 c) { return u_isdefined(c) && !is_control(c); };
    static constexpr auto is_visible = [](UChar32 c) { return is_printable(c) && !u_isWhitespace(c); };
    if (name == "alpha" || name == "alnum") return is_letter;
    if (name == "lower") return [](UChar32 c) { return u_isULowercase(c) || u_toupper(c) != c; };
    if (name == "upper") return [](UChar32 c) { return u_isUUppercase(c) || u_tolower(c) != c; };
    if (name == "space") return [](UChar32 c) { return u_isWhitespace(c) != 0; };
    if (name == "blank") return [](UChar32 c) { return u_isWhitespace(c) && !is_control(c); };
    if (name == "cntrl") return is_control;
    if (name == "print") return is_printable;
    if (name == "graph") return is_visible;
    if (name == "punct") return [](UChar32 c) { return is_visible(c) && !is_letter(c); };
    return [](UChar32) { return false; };  // All digits are in ASCII.
}

inline std::optional<char32_t> lower_case(char32_t c) { return u_tolower(static_cast<UChar32>(c)); }
inline std::optional<char32_t> upper_case(char32_t c) { return u_toupper(static_cast<UChar32>(c)); }

#else

inline std::function<bool(char32_t)> character_class(std::string const&) { return {}; }
inline std::optional<char32_t> lower_case(char32_t) { return std::nullopt; }
inline std::optional<char32_t> upper_case(char32_t) { return std::nullopt; }

#endif

}  // namespace phantomdb::env
