#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/code_page.hpp>
#include <phantomdb/value/encoding_numbers.hpp>
#include <phantomdb/value/text_encoding.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <mutex>
#include <system_error>

namespace phantomdb {

namespace {

struct known_encoding {
    std::string_view name;
    char const* system_name;   ///< null: not supported
    std::string_view aliases;  ///< with spaces around each
};

constexpr known_encoding known_encodings[] = {
    {"LATIN1", "ISO-8859-1", " iso88591 "},
    {"LATIN2", "ISO-8859-2", " iso88592 "},
    {"LATIN3", "ISO-8859-3", " iso88593 "},
    {"LATIN4", "ISO-8859-4", " iso88594 "},
    {"LATIN5", "ISO-8859-9", " iso88599 "},
    {"LATIN6", "ISO-8859-10", " iso885910 "},
    {"LATIN7", "ISO-8859-13", " iso885913 "},
    {"LATIN8", "ISO-8859-14", " iso885914 "},
    {"LATIN9", "ISO-8859-15", " iso885915 "},
    {"LATIN10", "ISO-8859-16", " iso885916 "},
    {"ISO_8859_5", "ISO-8859-5", ""},
    {"ISO_8859_6", "ISO-8859-6", ""},
    {"ISO_8859_7", "ISO-8859-7", ""},
    {"ISO_8859_8", "ISO-8859-8", ""},
    {"KOI8R", "KOI8-R", " koi8 "},
    {"KOI8U", "KOI8-U", ""},
    {"WIN866", "CP866", " alt windows866 "},
    {"WIN874", "CP874", " windows874 "},
    {"WIN1250", "CP1250", " windows1250 "},
    {"WIN1251", "CP1251", " win windows1251 "},
    {"WIN1252", "CP1252", " windows1252 "},
    {"WIN1253", "CP1253", " windows1253 "},
    {"WIN1254", "CP1254", " windows1254 "},
    {"WIN1255", "CP1255", " windows1255 "},
    {"WIN1256", "CP1256", " windows1256 "},
    {"WIN1257", "CP1257", " windows1257 "},
    {"WIN1258", "CP1258", " abc tcvn tcvn5712 vscii windows1258 "},
    {"BIG5", nullptr, " windows950 win950 "},
    {"EUC_CN", nullptr, ""},
    {"EUC_JIS_2004", nullptr, ""},
    {"EUC_JP", nullptr, ""},
    {"EUC_KR", nullptr, ""},
    {"EUC_TW", nullptr, ""},
    {"GB18030", nullptr, ""},
    {"GBK", nullptr, " windows936 win936 "},
    {"JOHAB", nullptr, ""},
    {"MULE_INTERNAL", nullptr, ""},
    {"SHIFT_JIS_2004", nullptr, ""},
    {"SJIS", nullptr, " mskanji shiftjis windows932 win932 "},
    {"UHC", nullptr, " windows949 win949 "},
};

/// Letters in lower case, and digits.
std::string plain(std::string_view name) {
    std::string kept;
    for (char c : name) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
        if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) kept += c;
    }
    return kept;
}

[[noreturn]] void no_equivalent(std::string_view bytes, std::string_view from, std::string_view to) {
    std::string shown;
    for (char const byte : bytes) {
        char text[6];
        std::snprintf(text, sizeof text, " 0x%02x", static_cast<unsigned char>(byte));
        shown += text;
    }
    throw error(errc::untranslatable_character, "character with byte sequence" + shown + " in encoding \"" +
                                                    std::string(from) + "\" has no equivalent in encoding \"" +
                                                    std::string(to) + "\"");
}

}  // namespace

text_encoding::text_encoding(std::string_view name, char const* system_name)
    : name_(name), characters_(detail::upper_half_of(system_name)) {
    for (std::size_t i = 0; i < characters_.size(); ++i) {
        if (!characters_[i].empty()) bytes_.emplace_back(characters_[i], static_cast<char>(128 + i));
    }
    std::sort(bytes_.begin(), bytes_.end());
}

std::string text_encoding::decode(std::string_view text) const {
    std::string made;
    made.reserve(text.size());
    for (char const byte : text) {
        auto const number = static_cast<unsigned char>(byte);
        if (number < 128) {
            made += byte;
            continue;
        }
        std::string const& character = characters_[number - 128u];
        if (character.empty()) no_equivalent({&byte, 1}, name_, "UTF8");
        made += character;
    }
    return made;
}

std::string text_encoding::encode(std::string_view utf8, std::optional<char> substitute) const {
    std::string made;
    made.reserve(utf8.size());
    while (!utf8.empty()) {
        std::size_t const size = std::min(character_size(utf8[0]), utf8.size());
        std::string_view const character = utf8.substr(0, size);
        utf8.remove_prefix(size);
        if (size == 1) {
            made += character[0];
            continue;
        }
        auto const found =
            std::lower_bound(bytes_.begin(), bytes_.end(), character,
                             [](auto const& known, std::string_view wanted) { return known.first < wanted; });
        if (found != bytes_.end() && found->first == character) made += found->second;
        else if (substitute) made += *substitute;
        else no_equivalent(character, "UTF8", name_);
    }
    return made;
}

std::int64_t number_of_encoding(std::string_view written) {
    std::string wanted = plain(written);
    if (wanted == "unicode") wanted = "utf8";
    for (auto const& known : known_encodings) {
        if (known.aliases.find(" " + wanted + " ") != std::string_view::npos) wanted = plain(known.name);
    }
    for (std::int64_t number = 0; number < std::ssize(numbered_encodings); ++number) {
        if (plain(numbered_encodings[number].name) == wanted) return number;
    }
    return -1;
}

std::optional<named_encoding> find_encoding(std::string_view written) {
    std::string const wanted = plain(written);
    if (wanted == "utf8" || wanted == "unicode") return named_encoding{"UTF8"};
    if (wanted == "sqlascii") return named_encoding{"SQL_ASCII"};
    for (auto const& known : known_encodings) {
        if (wanted != plain(known.name) && known.aliases.find(" " + wanted + " ") == std::string_view::npos) continue;
        if (known.system_name == nullptr) {
            throw error(errc::feature_not_supported, "encoding \"" + std::string(known.name) + "\" is not supported")
                .with_hint("Use UTF8, or an encoding of one byte a character.");
        }
        static std::mutex mutex;
        static std::map<std::string_view, std::unique_ptr<text_encoding const>> loaded;
        std::lock_guard const hold(mutex);
        auto& encoding = loaded[known.name];
        try {
            if (!encoding) encoding = std::make_unique<text_encoding const>(known.name, known.system_name);
        } catch (std::system_error const&) {
            throw error(errc::feature_not_supported,
                        "this system cannot convert encoding \"" + std::string(known.name) + "\"")
                .with_hint("Install the C library's conversions (gconv), or use UTF8.");
        }
        return named_encoding{known.name, encoding.get()};
    }
    return std::nullopt;
}

}  // namespace phantomdb
