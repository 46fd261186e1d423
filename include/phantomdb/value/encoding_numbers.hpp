/// @file Lists the character encodings by the numbers that PostgreSQL's catalog uses for them.
#pragma once

#include <cstdint>
#include <iterator>
#include <string_view>

namespace phantomdb {

struct numbered_encoding {
    std::string_view name;
    std::int64_t max_character_bytes = 1;
};

inline constexpr numbered_encoding numbered_encodings[] = {
    {"SQL_ASCII"}, {"EUC_JP", 3},        {"EUC_CN", 3},  {"EUC_KR", 3},  {"EUC_TW", 4},  {"EUC_JIS_2004", 3},
    {"UTF8", 4},   {"MULE_INTERNAL", 4}, {"LATIN1"},     {"LATIN2"},     {"LATIN3"},     {"LATIN4"},
    {"LATIN5"},    {"LATIN6"},           {"LATIN7"},     {"LATIN8"},     {"LATIN9"},     {"LATIN10"},
    {"WIN1256"},   {"WIN1258"},          {"WIN866"},     {"WIN874"},     {"KOI8R"},      {"WIN1251"},
    {"WIN1252"},   {"ISO_8859_5"},       {"ISO_8859_6"}, {"ISO_8859_7"}, {"ISO_8859_8"}, {"WIN1250"},
    {"WIN1253"},   {"WIN1254"},          {"WIN1255"},    {"WIN1257"},    {"KOI8U"},      {"SJIS", 2},
    {"BIG5", 2},   {"GBK", 2},           {"UHC", 2},     {"GB18030", 4}, {"JOHAB", 3},   {"SHIFT_JIS_2004", 2}};

/// The name is empty if no encoding has the number.
constexpr numbered_encoding encoding_with_number(std::int64_t number) {
    return number >= 0 && number < std::ssize(numbered_encodings) ? numbered_encodings[number] : numbered_encoding();
}

/// Returns -1 for an unknown name. It takes the aliases that `find_encoding` takes, and is defined beside it.
std::int64_t number_of_encoding(std::string_view written);

}  // namespace phantomdb
