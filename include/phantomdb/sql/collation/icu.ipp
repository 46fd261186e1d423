/// @file Implements functions/collation_library.hpp and the built-in collations. Only this folder uses ICU.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/sql/bind/collations.hpp>

#include <unicode/ucasemap.h>
#include <unicode/ucol.h>
#include <unicode/uloc.h>
#include <unicode/uniset.h>
#include <unicode/ustring.h>

#include <map>
#include <memory>

namespace phantomdb::sql {

namespace {

/// Without the encoding of "en_US.utf8".
std::string icu_name(std::string_view locale) { return std::string(locale.substr(0, locale.find('.'))); }

void require_icu_success(UErrorCode status, std::string_view locale) {
    if (U_SUCCESS(status)) return;
    throw error(errc::invalid_parameter_value,
                "could not use locale \"" + std::string(locale) + "\": " + u_errorName(status));
}

/// ICU counts in 32 bits, and what it makes of a text can be many times as long.
std::int32_t icu_length(std::string_view text) {
    if (text.size() > (std::size_t{16} << 20))
        throw error(errc::program_limit_exceeded, "text is too long for a collation");
    return static_cast<std::int32_t>(text.size());
}

/// Valid until the thread's next call.
UCollator const* collator_of(std::string_view locale) {
    constexpr std::size_t most_kept = 64;
    auto& kept = per_thread<std::map<std::string, icu::LocalUCollatorPointer, std::less<>>>();
    if (auto const known = kept.find(locale); known != kept.end()) return known->second.getAlias();
    UErrorCode status = U_ZERO_ERROR;
    icu::LocalUCollatorPointer collator(ucol_open(icu_name(locale).c_str(), &status));
    require_icu_success(status, locale);
    if (kept.size() >= most_kept) kept.clear();
    return kept.emplace(locale, std::move(collator)).first->second.getAlias();
}

std::string_view icu_sort_key(arena& memory, std::string_view text, std::string_view locale, bool keeps_text) {
    std::int32_t const bytes = icu_length(text);
    std::u16string wide(text.size(), u'\0');
    std::int32_t units = 0;
    UErrorCode status = U_ZERO_ERROR;
    u_strFromUTF8WithSub(wide.data(), bytes, &units, text.data(), bytes, 0xfffd, nullptr, &status);
    require_icu_success(status, locale);
    std::string_view const tail = keeps_text ? text : std::string_view();
    for (std::int32_t room = 2 * bytes + 8;;) {
        char* const key = memory.allocate(static_cast<std::size_t>(room) + tail.size());
        std::int32_t const size =
            ucol_getSortKey(collator_of(locale), wide.data(), units, reinterpret_cast<std::uint8_t*>(key), room);
        if (size == 0) require_icu_success(U_MEMORY_ALLOCATION_ERROR, locale);
        if (size <= room) return {key, static_cast<std::size_t>(size) + tail.copy(key + size, tail.size())};
        room = size;
    }
}

std::string_view icu_change_case(arena& memory, std::string_view text, std::string_view locale, bool to_upper) {
    UErrorCode status = U_ZERO_ERROR;
    icu::LocalUCaseMapPointer const map(ucasemap_open(icu_name(locale).c_str(), 0, &status));
    require_icu_success(status, locale);
    auto const change = to_upper ? &ucasemap_utf8ToUpper : &ucasemap_utf8ToLower;
    std::int32_t const room = 3 * icu_length(text) + 1;
    char* const out = memory.allocate(static_cast<std::size_t>(room));
    std::int32_t const size = change(map.getAlias(), out, room, text.data(), icu_length(text), &status);
    require_icu_success(status, locale);
    return {out, static_cast<std::size_t>(size)};
}

std::string_view icu_title_case(arena& memory, std::string_view text, std::string_view locale) {
    UErrorCode status = U_ZERO_ERROR;
    icu::LocalUCaseMapPointer const map(ucasemap_open(icu_name(locale).c_str(), 0, &status));
    require_icu_success(status, locale);
    std::int32_t const room = 3 * icu_length(text) + 1;
    char* const out = memory.allocate(static_cast<std::size_t>(room));
    std::int32_t const size = ucasemap_utf8ToTitle(map.getAlias(), out, room, text.data(), icu_length(text), &status);
    require_icu_success(status, locale);
    return {out, static_cast<std::size_t>(size)};
}

std::string icu_version(std::string_view locale) {
    UVersionInfo version;
    ucol_getVersion(collator_of(locale), version);
    char text[U_MAX_VERSION_STRING_LENGTH];
    u_versionToString(version, text);
    return text;
}

std::vector<std::pair<char32_t, char32_t>> icu_unicode_property(std::string_view name) {
    UErrorCode status = U_ZERO_ERROR;
    icu::UnicodeSet const set(icu::UnicodeString::fromUTF8("[\\p{" + std::string(name) + "}]"), status);
    std::vector<std::pair<char32_t, char32_t>> ranges;
    for (std::int32_t i = 0; U_SUCCESS(status) && i < set.getRangeCount(); ++i)
        ranges.emplace_back(static_cast<char32_t>(set.getRangeStart(i)), static_cast<char32_t>(set.getRangeEnd(i)));
    return ranges;
}

[[maybe_unused]] auto* const unicode_property_registration = exec::linked_unicode_property = &icu_unicode_property;

constexpr exec::collation_library icu_library{&icu_sort_key, &icu_change_case, &icu_version, &icu_title_case};
[[maybe_unused]] exec::collation_library const* const icu_registration = exec::linked_collations = &icu_library;

std::vector<schema::collation_descriptor> list_collations() {
    std::vector<schema::collation_descriptor> all{{schema::default_collation_id, "default"},
                                                  {schema::c_collation_id, "C", "C"},
                                                  {schema::posix_collation_id, "POSIX", "POSIX"}};
    // Ids are stored, so they come from the name and not from the place in ICU's list.
    auto const add = [&](std::string const& name, std::string const& locale, bool of_icu) {
        all.push_back({derived_id(schema::default_collation_id, name), name, locale, of_icu});
    };
    add("ucs_basic", "C", false);
    add("C.utf8", "C.utf8", false);
    add("und-x-icu", "und", true);
    for (std::int32_t i = 0; i < uloc_countAvailable(); ++i) {
        std::string const name = uloc_getAvailable(i);
        char tag[ULOC_FULLNAME_CAPACITY];
        UErrorCode status = U_ZERO_ERROR;
        uloc_toLanguageTag(name.c_str(), tag, sizeof tag, true, &status);
        if (status != U_ZERO_ERROR) continue;
        add(tag + std::string("-x-icu"), tag, true);
        bool const has_country = name.size() > 3 && name[name.size() - 3] == '_';
        if (!has_country) continue;
        std::string const posix = name.substr(0, name.find('_')) + name.substr(name.size() - 3);  // zh_Hans_CN: zh_CN
        if (std::ranges::count(all, posix, &schema::collation_descriptor::name) > 0) continue;
        add(posix, posix + ".utf8", false);
        add(posix + ".utf8", posix + ".utf8", false);
    }
    return all;
}

}  // namespace

std::vector<schema::collation_descriptor> const& built_in_collations() {
    static auto const all = list_collations();
    return all;
}

void require_locale(schema::collation_descriptor const& collation) {
    if (collation.is_bytewise()) return;
    auto const& known = built_in_collations();
    if (!collation.of_icu &&
        std::ranges::count(known, icu_name(collation.locale), &schema::collation_descriptor::name) == 0)
        throw error(errc::invalid_parameter_value, "could not create locale \"" + collation.locale + "\"");
    collator_of(collation.locale);
}

}  // namespace phantomdb::sql
