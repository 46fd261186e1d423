#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/encodings.hpp>
#include <phantomdb/sql/import/latin_spelling.hpp>
#include <phantomdb/value/utf8.hpp>

#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/ucsdet.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <set>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

byte_block is_beyond_ascii(byte_block bytes) { return bytes < 0; }

/// Returns the first distinct words with bytes beyond ASCII, because only they tell encodings apart.
std::vector<std::string> telling_words(std::string_view bytes, text_progress progress) {
    constexpr std::size_t enough_bytes = 8000, most_words_seen = 200'000, most_word_bytes = 2048;
    auto const is_gap = [](char c) { return std::string_view(" ,;|\t\r\n\"").find(c) != std::string_view::npos; };
    std::vector<std::string> words;
    std::set<std::string_view> seen;
    std::size_t end = 0, size = 0;
    for (std::size_t count = 0; size < enough_bytes && count < most_words_seen; ++count) {
        std::size_t const high = find_byte(bytes, end, is_beyond_ascii);
        if (high == bytes.size()) break;
        progress.reach(high);
        std::size_t first = high;
        while (first > end && high - first < most_word_bytes && !is_gap(bytes[first - 1])) --first;
        for (end = high; end < bytes.size() && !is_gap(bytes[end]);) ++end;
        std::string_view const word = bytes.substr(first, std::min(end, high + most_word_bytes) - first);
        if (seen.insert(word).second) size += words.emplace_back(word).size() + 1;
    }
    return words;
}

std::string joined_words(std::vector<std::string> const& words) {
    std::string text;
    for (std::string const& word : words) text.append(text.empty() ? "" : " ").append(word);
    return text;
}

/// Returns a few words for a message. If possible, they are words that the two encodings read differently.
std::string example_of(std::vector<std::string> const& words, std::string const& encoding, std::string const& rival) {
    constexpr std::size_t enough_bytes = 12;
    std::string text;
    for (bool const must_differ : {true, false}) {
        for (std::string const& word : words) {
            if (text.size() < enough_bytes && (!must_differ || as_utf8(word, encoding) != as_utf8(word, rival)))
                text.append(text.empty() ? "" : " ").append(word);
        }
        if (!text.empty()) break;
    }
    return text;
}

/// Other encodings, read as windows-1252, give runs of accents, or signs and capitals amid words.
bool reads_as_western(std::string_view words) {
    auto const text = as_utf8(words, "windows-1252");
    if (!text) return false;
    icu::UnicodeString const letters = icu::UnicodeString::fromUTF8(" " + *text + " ");
    icu::UnicodeString const joiners = icu::UnicodeString::fromUTF8("’´–—·…°®™\u00a0\u00ad");
    std::size_t accents = 0, oddities = 0, run = 0;
    for (std::int32_t at = 1; at + 1 < letters.length(); ++at) {
        char16_t const c = letters[at], before = letters[at - 1], behind = letters[at + 1];
        run = c < 0x80 ? 0 : run + 1;
        if (run == 0) continue;
        ++accents;
        bool const splits_word = !u_isalpha(c) && u_isalpha(before) && u_isalpha(behind) && joiners.indexOf(c) < 0;
        if (c < 0xa0 || run > 2 || splits_word || (u_isupper(c) && u_islower(before))) ++oddities;
    }
    return oddities * 40 <= accents;
}

/// Empty unless ICU's statistics have enough text and are sure.
std::string encoding_by_statistics(std::string const& words) {
    if (words.size() < 100) return {};
    UErrorCode status = U_ZERO_ERROR;
    icu::LocalUCharsetDetectorPointer const detector(ucsdet_open(&status));
    ucsdet_setText(detector.getAlias(), words.data(), static_cast<std::int32_t>(words.size()), &status);
    std::int32_t count = 0;
    UCharsetMatch const** const matches = ucsdet_detectAll(detector.getAlias(), &count, &status);
    if (U_FAILURE(status) || count == 0) return {};
    std::int32_t const second = count > 1 ? ucsdet_getConfidence(matches[1], &status) : 0;
    if (ucsdet_getConfidence(matches[0], &status) < second + 30) return {};
    std::string const name = ucsdet_getName(matches[0], &status);
    // The statistics go by language, and take the Latin code pages for each other.
    return name.starts_with("ISO-8859") || name.starts_with("UTF") || name == "windows-1252" ? "" : name;
}

bool is_mostly_utf8(std::string_view bytes, text_progress progress) {
    std::size_t valid = 0, invalid = 0;
    for (std::size_t at = 0; (at = find_byte(bytes, at, is_beyond_ascii)) < bytes.size();) {
        progress.reach(at);
        std::size_t const size = valid_character_size(bytes.substr(at));
        ++(size == 0 ? invalid : valid);
        at += std::max<std::size_t>(size, 1);
    }
    return valid >= invalid;
}

/// Lists the readings of some words. The `rivals` of windows-1252 come first.
std::string hint_with_readings(std::vector<std::string> const& words, std::vector<std::string> const& rivals) {
    std::vector<std::string> names = rivals;
    for (char const* name : {"windows-1252", "windows-1250", "windows-1251", "windows-1253", "windows-1254",
                             "macintosh", "cp850", "shift_jis", "gb18030", "big5", "windows-949"}) {
        if (std::ranges::count(names, name) == 0) names.emplace_back(name);
    }
    std::string const example = example_of(words, names[0], rivals.empty() ? names[0] : "windows-1252");
    std::string hint = "Add the option that reads it right:";
    for (std::string const& name : names) {
        if (auto const text = as_utf8(example, name)) hint += "\n  encoding=" + name + " gives " + cited(*text);
    }
    return hint;
}

}  // namespace

void refuse_bytes(std::string_view before, std::string const& what, std::string hint) {
    throw error(errc::character_not_in_repertoire, line_name(count_line_ends(before) + 1) + " " + what)
        .with_hint(std::move(hint));
}

bool convert_to_utf8(std::string_view bytes, std::string const& encoding,
                     function_ref<void(std::string_view, std::size_t)> on_piece) {
    UErrorCode status = U_ZERO_ERROR;
    if (encoding.find_first_of("/\\") != encoding.npos) status = U_ILLEGAL_ARGUMENT_ERROR;  // ICU would look for a file
    // PostgreSQL calls the code pages WIN1252 and so on.
    bool const is_short = encoding.size() <= 7 && folded(encoding).starts_with("win");
    icu::LocalUConverterPointer const from(
        ucnv_open((is_short ? "windows-" + encoding.substr(3) : encoding).c_str(), &status));
    icu::LocalUConverterPointer const to(ucnv_open("UTF-8", &status));
    if (U_FAILURE(status)) {
        throw error(errc::invalid_parameter_value, "there is no encoding " + cited(encoding))
            .with_hint("Names are like utf-16le, windows-1252, latin2, macintosh, shift_jis.");
    }
    ucnv_setToUCallBack(from.getAlias(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &status);
    UChar pivot[512], *pivot_read = pivot, *pivot_written = pivot;
    char const *source = bytes.data(), *const end = source + bytes.size();
    do {
        char piece[4096], *written = piece;
        char const* const limit = source + std::min<std::ptrdiff_t>(end - source, 1 << 20);
        status = U_ZERO_ERROR;
        ucnv_convertEx(to.getAlias(), from.getAlias(), &written, std::end(piece), &source, limit, pivot, &pivot_read,
                       &pivot_written, std::end(pivot), false, static_cast<UBool>(limit == end), &status);
        on_piece({piece, written}, static_cast<std::size_t>(source - bytes.data()));
    } while (status == U_BUFFER_OVERFLOW_ERROR || (U_SUCCESS(status) && source != end));
    // What was read before a wrong byte still waits in the pivot.
    std::string rest;
    icu::UnicodeString(pivot_read, static_cast<std::int32_t>(pivot_written - pivot_read)).toUTF8String(rest);
    on_piece(rest, bytes.size());
    return U_SUCCESS(status);
}

std::optional<std::string> as_utf8(std::string_view bytes, std::string const& encoding) {
    std::string text;
    if (!convert_to_utf8(bytes, encoding, [&](std::string_view piece, std::size_t) { text += piece; })) return {};
    return text;
}

char const* wide_encoding_of(std::string_view bytes) {
    bytes = bytes.substr(0, 4096);
    std::size_t zeros[4] = {};
    for (std::size_t at = 0; at < bytes.size(); ++at) zeros[at % 4] += bytes[at] == '\0';
    if (std::min(zeros[1], zeros[2]) * 8 > bytes.size()) return zeros[3] > zeros[0] ? "UTF-32LE" : "UTF-32BE";
    std::size_t const even = zeros[0] + zeros[2], odd = zeros[1] + zeros[3];
    if (std::max(even, odd) < 3 + bytes.size() / 16 + 4 * std::min(even, odd)) return nullptr;
    return odd > even ? "UTF-16LE" : "UTF-16BE";
}

std::string detect_legacy_encoding(std::string_view bytes, std::size_t invalid, note_list& notes,
                                   text_progress& progress) {
    if (bytes[invalid] == '\0' || is_mostly_utf8(bytes, progress.side_pass())) return "UTF-8";
    std::vector<std::string> const words = telling_words(bytes, progress.side_pass());
    std::string const sample = joined_words(words);
    latin_verdict const latin = judge_latin_encodings(words);
    std::string guess;
    if (latin.is_certain) guess = latin.rivals[0];
    else if (latin.rivals.empty()) guess = reads_as_western(sample) ? "windows-1252" : encoding_by_statistics(sample);
    if (auto const example = guess.empty() ? std::nullopt : as_utf8(example_of(words, guess, "windows-1252"), guess)) {
        notes.push_back("the file is not UTF-8 and is read as " + guess + ": if " + cited(*example) +
                        " looks wrong, add encoding=NAME");
        return guess;
    }
    refuse_bytes(bytes.substr(0, invalid), "is not UTF-8, and its encoding cannot be detected",
                 hint_with_readings(words, latin.rivals));
}

}  // namespace phantomdb::sql::importing
