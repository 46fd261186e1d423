/// @file Defines the words that dates, times and intervals may contain.
#pragma once

#include <phantomdb/value/numeric_text.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb::detail {

/// What a word in a date or time says.
enum class datetime_word : std::uint8_t {
    unknown,
    month,    ///< `value` 1 to 12
    weekday,  ///< checked by nobody
    noise,    ///< "at", "on"
    anno_domini,
    before_christ,
    before_noon,
    after_noon,
    iso_time,  ///< "t", between date and time
    julian,    ///< "j" before a day number
    now,
    today,
    tomorrow,
    yesterday,
    epoch,
    midnight,  ///< "allballs": 00:00:00 UTC
    infinity,
};

struct datetime_word_entry {
    std::string_view text;  ///< lower case
    datetime_word word;
    std::int32_t value = 0;
};

/// Time zone abbreviations are in zone_abbreviations.hpp.
inline constexpr datetime_word_entry datetime_words[] = {
    {"jan", datetime_word::month, 1},      {"january", datetime_word::month, 1},
    {"feb", datetime_word::month, 2},      {"february", datetime_word::month, 2},
    {"mar", datetime_word::month, 3},      {"march", datetime_word::month, 3},
    {"apr", datetime_word::month, 4},      {"april", datetime_word::month, 4},
    {"may", datetime_word::month, 5},      {"jun", datetime_word::month, 6},
    {"june", datetime_word::month, 6},     {"jul", datetime_word::month, 7},
    {"july", datetime_word::month, 7},     {"aug", datetime_word::month, 8},
    {"august", datetime_word::month, 8},   {"sep", datetime_word::month, 9},
    {"sept", datetime_word::month, 9},     {"september", datetime_word::month, 9},
    {"oct", datetime_word::month, 10},     {"october", datetime_word::month, 10},
    {"nov", datetime_word::month, 11},     {"november", datetime_word::month, 11},
    {"dec", datetime_word::month, 12},     {"december", datetime_word::month, 12},
    {"sun", datetime_word::weekday},       {"sunday", datetime_word::weekday},
    {"mon", datetime_word::weekday},       {"monday", datetime_word::weekday},
    {"tue", datetime_word::weekday},       {"tues", datetime_word::weekday},
    {"tuesday", datetime_word::weekday},   {"wed", datetime_word::weekday},
    {"weds", datetime_word::weekday},      {"wednesday", datetime_word::weekday},
    {"thu", datetime_word::weekday},       {"thur", datetime_word::weekday},
    {"thurs", datetime_word::weekday},     {"thursday", datetime_word::weekday},
    {"fri", datetime_word::weekday},       {"friday", datetime_word::weekday},
    {"sat", datetime_word::weekday},       {"saturday", datetime_word::weekday},
    {"at", datetime_word::noise},          {"on", datetime_word::noise},
    {"ad", datetime_word::anno_domini},    {"bc", datetime_word::before_christ},
    {"am", datetime_word::before_noon},    {"pm", datetime_word::after_noon},
    {"t", datetime_word::iso_time},        {"j", datetime_word::julian},
    {"jd", datetime_word::julian},         {"julian", datetime_word::julian},
    {"now", datetime_word::now},           {"today", datetime_word::today},
    {"tomorrow", datetime_word::tomorrow}, {"yesterday", datetime_word::yesterday},
    {"epoch", datetime_word::epoch},       {"allballs", datetime_word::midnight},
    {"infinity", datetime_word::infinity}, {"inf", datetime_word::infinity},
};

/// Looks a word up, ignoring case; `unknown` where there is none.
constexpr datetime_word_entry find_datetime_word(std::string_view text) {
    for (auto const& entry : datetime_words) {
        if (is_word(text, entry.text)) return entry;
    }
    return {text, datetime_word::unknown, 0};
}

}  // namespace phantomdb::detail
