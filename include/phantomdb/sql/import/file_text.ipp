#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/value/utf8.hpp>

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/ucsdet.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

bool is_high_byte(char c) { return (c & 0x80) != 0; }

icu::UnicodeString as_unicode(std::string_view text) {
    return icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
}

[[noreturn]] void refuse_bytes(std::string_view before, std::string const& what, std::string hint) {
    throw error(errc::character_not_in_repertoire, line_name(count_line_ends(before) + 1) + " " + what)
        .with_hint(std::move(hint));
}

void refuse_other_formats(std::string_view bytes) {
    constexpr char const* unpack = "Unpack it first.";
    constexpr char const* save = "Save the table as CSV or JSON.";
    constexpr std::array<char const*, 3> signatures[] = {
        {"PK\x03\x04", "a workbook (xlsx, ods) or a ZIP archive", "Save the sheet as CSV, or unpack the archive."},
        {"\xd0\xcf\x11\xe0", "an Excel workbook (xls)", save},
        {"\x1f\x8b", "compressed with gzip", unpack},
        {"\x28\xb5\x2f\xfd", "compressed with zstd", unpack},
        {"\3757zXZ", "compressed with xz", unpack},
        {"PAR1\x15", "in Parquet format", save},
        {"SQLite format 3", "an SQLite database", save},
        {"%PDF-", "a PDF document", save},
        {"<?xml", "XML", save},
        {"<!DOCTYPE", "HTML", save},
        {"<!doctype", "HTML", save},
        {"<html", "HTML", save}};
    for (auto const& [beginning, what, hint] : signatures) {
        if (bytes.starts_with(beginning)) refuse_file(std::string("the file is ") + what, hint);
    }
}

/// False at a byte that is no character; `text` then holds what stood before it.
bool convert_to_utf8(std::string_view bytes, std::string const& encoding, std::string& text) {
    UErrorCode status = U_ZERO_ERROR;
    if (encoding.find('/') != encoding.npos) status = U_ILLEGAL_ARGUMENT_ERROR;  // ICU would look for a file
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
    text.clear();
    UChar pivot[512], *pivot_read = pivot, *pivot_written = pivot;
    char const *source = bytes.data(), *const end = source + bytes.size();
    do {
        char piece[4096], *written = piece;
        char const* const limit = source + std::min<std::ptrdiff_t>(end - source, 1 << 20);
        status = U_ZERO_ERROR;
        ucnv_convertEx(to.getAlias(), from.getAlias(), &written, std::end(piece), &source, limit, pivot, &pivot_read,
                       &pivot_written, std::end(pivot), false, limit == end, &status);
        text.append(piece, written);
    } while (status == U_BUFFER_OVERFLOW_ERROR || (U_SUCCESS(status) && source != end));
    // What was read before a wrong byte still waits in the pivot.
    icu::UnicodeString(pivot_read, static_cast<std::int32_t>(pivot_written - pivot_read)).toUTF8String(text);
    return U_SUCCESS(status);
}

/// UTF-16 and UTF-32 without a mark show by the zero bytes of their separators and digits. Null for other text.
char const* wide_encoding_of(std::string_view bytes) {
    bytes = bytes.substr(0, 4096);
    std::size_t zeros[4] = {};
    for (std::size_t at = 0; at < bytes.size(); ++at) zeros[at % 4] += bytes[at] == '\0';
    if (std::min(zeros[1], zeros[2]) * 8 > bytes.size()) return zeros[3] > zeros[0] ? "UTF-32LE" : "UTF-32BE";
    std::size_t const even = zeros[0] + zeros[2], odd = zeros[1] + zeros[3];
    if (std::max(even, odd) < 3 + bytes.size() / 16 + 4 * std::min(even, odd)) return nullptr;
    return odd > even ? "UTF-16LE" : "UTF-16BE";
}

/// The first words with bytes beyond ASCII, with blanks between: only they tell encodings apart.
std::string telling_words(std::string_view bytes, std::size_t enough) {
    std::string words;
    for (std::size_t from = 0; from < bytes.size() && words.size() < enough;) {
        std::size_t const end = std::min(bytes.find_first_of(" ,;\t\r\n\"", from), bytes.size());
        std::string_view const word = bytes.substr(from, end - from);
        if (std::any_of(word.begin(), word.end(), is_high_byte))
            words.append(words.empty() ? "" : " ").append(word.substr(0, 4096));
        from = end + 1;
    }
    return words;
}

/// Other encodings, read as windows-1252, give runs of accents, or signs and capitals amid words.
bool reads_as_western(std::string_view words) {
    std::string text;
    if (!convert_to_utf8(words, "windows-1252", text)) return false;
    icu::UnicodeString const letters = as_unicode(" " + text + " "), joiners = as_unicode("’´–—·…°®™\u00a0\u00ad");
    std::size_t accents = 0, oddities = 0, run = 0;
    for (std::int32_t at = 1; at + 1 < letters.length(); ++at) {
        char16_t const c = letters[at], before = letters[at - 1], behind = letters[at + 1];
        run = c < 0x80 ? 0 : run + 1;
        if (run == 0) continue;
        ++accents;
        bool const splits_word = !u_isalpha(c) && u_isalpha(before) && u_isalpha(behind) && joiners.indexOf(c) < 0;
        oddities += c < 0xa0 || run > 2 || splits_word || (u_isupper(c) && u_islower(before));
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

bool is_mostly_utf8(std::string_view bytes) {
    std::size_t valid = 0, invalid = 0;
    for (std::size_t at = 0; at < bytes.size();) {
        std::size_t const size = is_high_byte(bytes[at]) ? valid_character_size(bytes.substr(at)) : 1;
        valid += size > 1;
        invalid += size == 0;
        at += std::max<std::size_t>(size, 1);
    }
    return valid >= invalid;
}

std::string detect_encoding(std::string_view bytes, note_list& notes) {
    if (char const* const wide = wide_encoding_of(bytes)) return wide;
    std::size_t const invalid = find_invalid_utf8(bytes);
    if (invalid == bytes.npos || bytes[invalid] == '\0' || is_mostly_utf8(bytes)) return "UTF-8";
    std::string const words = telling_words(bytes, 8000), example = telling_words(bytes, 12);
    std::string const guess = reads_as_western(words) ? "windows-1252" : encoding_by_statistics(words);
    std::string text;
    if (!guess.empty() && convert_to_utf8(example, guess, text)) {
        notes.push_back("the file is not UTF-8 and is read as " + guess + ": if " + cited(text) +
                        " looks wrong, add encoding=NAME");
        return guess;
    }
    std::string hint = "Add the option that reads it right:";
    for (char const* name : {"windows-1252", "windows-1250", "windows-1251", "windows-1253", "macintosh", "cp850",
                             "shift_jis", "gb18030", "big5", "windows-949"}) {
        if (convert_to_utf8(example, name, text)) hint += std::string("\n  encoding=") + name + " gives " + cited(text);
    }
    refuse_bytes(bytes.substr(0, invalid), "is not UTF-8, and its encoding cannot be detected", hint);
}

std::string_view without_fence(std::string_view text) {
    std::string_view const body = without_blanks(text);
    std::size_t const first = text.find_first_of("\r\n"), last = text.rfind("```");
    return text.starts_with("```") && body.ends_with("```") && first < last ? text.substr(first, last - first) : text;
}

}  // namespace

file_text::file_text(std::string_view bytes, std::string const& named_encoding, note_list& notes) {
    refuse_other_formats(bytes);
    UErrorCode status = U_ZERO_ERROR;
    std::int32_t mark_size = 0;
    char const* const marked = ucnv_detectUnicodeSignature(
        bytes.data(), static_cast<std::int32_t>(std::min<std::size_t>(bytes.size(), 4)), &mark_size, &status);
    encoding_ = marked != nullptr ? marked : named_encoding.empty() ? detect_encoding(bytes, notes) : named_encoding;
    if (char const* const wide = wide_encoding_of(bytes);
        wide != nullptr && ucnv_compareNames(encoding_.c_str(), "UTF-16") == 0)
        encoding_ = wide;
    constexpr char const* damaged =
        "The file is truncated, or mixes encodings. If all of it is in another one, add encoding=NAME.";
    view_ = bytes;
    if (encoding_ != "UTF-8" && !bytes.empty()) {
        if (!convert_to_utf8(bytes, encoding_, converted_))
            refuse_bytes(converted_, "has bytes that are not " + encoding_, damaged);
        view_ = converted_;
    }
    if (std::size_t const at = find_invalid_utf8(view_); at != view_.npos) {
        if (view_[at] != '\0') refuse_bytes(view_.substr(0, at), "has bytes that are not UTF-8", damaged);
        refuse_bytes(view_.substr(0, at), "has a zero byte (NUL), which text cannot hold",
                     "Remove them with tr -d '\\000'. If the file is UTF-16, add encoding=utf-16le.");
    }
    while (view_.starts_with("\xef\xbb\xbf")) view_.remove_prefix(3);
    if (view_.ends_with('\x1a')) view_.remove_suffix(1);  // DOS ends files so
    view_ = without_fence(view_);
}

std::size_t count_line_ends(std::string_view text) {
    std::size_t count = 0;
    char before = '\0';
    for (char const c : text) {
        count += c == '\r' || (c == '\n' && before != '\r');
        before = c;
    }
    return count;
}

std::string_view without_blanks(std::string_view text) {
    auto const is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
    while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
    return text;
}

std::string cited(std::string_view text) {
    std::size_t const size = character_offset(text, 60);
    icu::UnicodeString letters = as_unicode(text.substr(0, size));
    for (std::int32_t at = 0; at < letters.length(); ++at) {
        if (u_isISOControl(letters[at])) letters.setCharAt(at, u' ');
    }
    std::string citation = "\"";
    return letters.toUTF8String(citation) + (size < text.size() ? "…\"" : "\"");
}

std::string folded(std::string_view text) {
    UErrorCode status = U_ZERO_ERROR;
    icu::UnicodeString letters = as_unicode(text);
    if (auto const* const composer = icu::Normalizer2::getNFCInstance(status))
        letters = composer->normalize(letters, status);
    std::string lower;
    for (std::int32_t at = 0; at < letters.length(); at = letters.moveIndex32(at, 1))
        append_utf8(lower, static_cast<std::uint32_t>(u_tolower(letters.char32At(at))));
    return lower;
}

std::string plain_name(std::string_view heading) {
    constexpr std::size_t room_bytes = 54;  // of 63; a last character and "_1600" may follow
    icu::UnicodeString const letters = as_unicode(folded(heading.substr(0, 1000)));
    std::string name;
    bool gap = false;
    for (std::int32_t at = 0; at < letters.length() && name.size() < room_bytes; at = letters.moveIndex32(at, 1)) {
        UChar32 const c = letters.char32At(at);
        bool const belongs = c == '_' || u_isalnum(c) || (U_GET_GC_MASK(c) & U_GC_M_MASK) != 0;
        if (belongs && gap && !name.empty()) name += '_';
        if (belongs) append_utf8(name, static_cast<std::uint32_t>(c));
        gap = !belongs;
    }
    return name;
}

void refuse_file(std::string message, std::string hint) {
    throw error(errc::bad_copy_file_format, std::move(message)).with_hint(std::move(hint));
}

}  // namespace phantomdb::sql::importing
