/// @file Implements `linked_unaccent` of functions/collation_library.hpp, one character at a time as in PostgreSQL.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/value/utf8.hpp>

#include <unicode/translit.h>

#include <map>
#include <memory>

namespace phantomdb::sql {

namespace {

/// PostgreSQL makes its table of the same transliteration. The other rules are where that table differs.
constexpr char16_t unaccent_rules[] =
    u"::[^[:Z:] ←→↔ ǢǣǮǯǼ-ǿẛ \\u0374 \\u037e \\u0387 \\u03d3 \\u03d4 \\u1f71 \\u1f73 \\u1f75 \\u1f77 \\u1f79 \\u1f7b"
    u" \\u1f7d \\u1fbb \\u1fbe \\u1fc9 \\u1fcb \\u1fd3 \\u1fdb \\u1fe3 \\u1feb \\u1ff9 \\u1ffb \\u2126 \\u212a \\u212b"
    u" \\u2329 \\u232a \\u2adc \\U0001d15e-\\U0001d164 \\U0001d1bb-\\U0001d1c0];"
    u"[\\u0300-\\u0362 \\u20dd-\\u20e0 \\u20e2-\\u20e4] > ; Ё > Е; ё > е; ℃ > '°C'; ℉ > '°F';"
    u"::[[:Greek:] & [:L:]] NFD; [:Greek:] { [:Mn:]+ > ;"
    u"::Latin-ASCII; ' ' > ;";

/// Valid until the thread's next call.
std::string const& unaccented_character(std::string_view character) {
    constexpr std::size_t most_kept = 4096;
    auto& kept = per_thread<std::map<std::string, std::string, std::less<>>, struct unaccent_cache>();
    if (auto const known = kept.find(character); known != kept.end()) return known->second;
    auto& rules = per_thread<std::unique_ptr<icu::Transliterator>, struct unaccent_transliterator>();
    if (!rules) {
        UParseError place;
        UErrorCode status = U_ZERO_ERROR;
        rules.reset(icu::Transliterator::createFromRules(u"unaccent", unaccent_rules, UTRANS_FORWARD, place, status));
        if (!rules)
            throw error(errc::internal_error,
                        std::string("could not load the rules of unaccent: ") + u_errorName(status));
    }
    auto wide = icu::UnicodeString::fromUTF8({character.data(), static_cast<std::int32_t>(character.size())});
    rules->transliterate(wide);
    if (kept.size() >= most_kept) kept.clear();
    std::string plain;
    return kept.emplace(character, wide.toUTF8String(plain)).first->second;
}

std::string icu_unaccent(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        check_cancelled();
        std::string_view const character = text.substr(0, character_size(text[0]));
        out += character.size() == 1 ? character : std::string_view(unaccented_character(character));
        text.remove_prefix(character.size());
    }
    return out;
}

[[maybe_unused]] auto* const unaccent_registration = exec::linked_unaccent = &icu_unaccent;

}  // namespace

}  // namespace phantomdb::sql
