#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/encodings.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/value/utf8.hpp>

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

icu::UnicodeString as_unicode(std::string_view text) {
    return icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
}

/// Returns the offset of the first byte that is zero or not valid UTF-8, or `npos`.
std::size_t find_invalid_text(std::string_view text, text_progress& progress) {
    constexpr std::size_t piece_bytes = 65536;
    progress.begin_pass(text.size(), 0.05);
    for (std::size_t at = 0; at < text.size();) {
        progress.reach(at);
        std::string_view const head = text.substr(0, at + piece_bytes);
        while (at < head.size()) {
            if (static_cast<signed char>(text[at]) > 0) {
                at = find_byte(head, at, [](byte_block bytes) { return bytes < 1; });
            } else if (std::size_t const size = valid_character_size(text.substr(at))) {
                at += size;
            } else {
                return at;
            }
        }
    }
    return std::string_view::npos;
}

std::string_view without_fence(std::string_view text) {
    if (!text.starts_with("```") || !without_blanks(text).ends_with("```")) return text;
    std::size_t const first = text.find_first_of("\r\n"), last = text.rfind("```");
    return first < last ? text.substr(first, last - first) : text;
}

/// Binary data often has as many zero bytes as UTF-16, but also has control characters that text lacks.
void refuse_binary_data(std::string_view text) {
    std::string_view const head = text.substr(0, 1024);
    auto const count = std::ranges::count_if(head, [](char c) { return static_cast<unsigned char>(c) < '\t'; });
    if (count >= 8 && static_cast<std::size_t>(count) * 16 > head.size() &&
        std::ranges::any_of(head, [](char c) { return c > 0 && c < '\t'; }))
        refuse_file("the file is binary data of an unknown format, not text",
                    "Write the table as Parquet, CSV or JSON. If it is text, add encoding=NAME.");
}

}  // namespace

file_text::file_text(std::string_view bytes, std::string const& named_encoding, note_list& notes,
                     text_progress& progress)
    : view_(bytes) {
    UErrorCode status = U_ZERO_ERROR;
    std::int32_t mark_size = 0;
    char const* const marked = ucnv_detectUnicodeSignature(
        bytes.data(), static_cast<std::int32_t>(std::min<std::size_t>(bytes.size(), 4)), &mark_size, &status);
    encoding_ = marked != nullptr ? marked : named_encoding;
    bool const is_guessed = encoding_.empty();
    if (char const* const wide = wide_encoding_of(bytes);
        wide != nullptr && (is_guessed || ucnv_compareNames(encoding_.c_str(), "UTF-16") == 0))
        encoding_ = wide;
    if (ucnv_compareNames(encoding_.c_str(), "UTF-8") == 0) encoding_ = "UTF-8";
    std::size_t invalid = std::string_view::npos;
    if (encoding_.empty() || encoding_ == "UTF-8") invalid = find_invalid_text(bytes, progress);
    if (encoding_.empty() && invalid != std::string_view::npos) {
        refuse_binary_data(bytes);
        encoding_ = detect_legacy_encoding(bytes, invalid, notes, progress);
    }
    if (encoding_.empty()) encoding_ = "UTF-8";
    constexpr char const* damaged =
        "The file is truncated, or mixes encodings. If all of it is in another one, add encoding=NAME.";
    if (encoding_ != "UTF-8" && !bytes.empty()) {
        progress.begin_pass(bytes.size(), 0.4);
        bool const is_whole = convert_to_utf8(bytes, encoding_, [&](std::string_view piece, std::size_t offset) {
            converted_.append(piece);
            progress.reach(offset);
        });
        view_ = converted_.finish();
        invalid = find_invalid_text(view_, progress);
        if (is_guessed && (!is_whole || invalid != std::string_view::npos)) refuse_binary_data(view_);
        if (!is_whole) refuse_bytes(view_, "has bytes that are not " + encoding_, damaged);
    }
    if (invalid != std::string_view::npos) {
        if (view_[invalid] != '\0') refuse_bytes(view_.substr(0, invalid), "has bytes that are not UTF-8", damaged);
        refuse_bytes(view_.substr(0, invalid), "has a zero byte (NUL), which text cannot hold",
                     "Remove them with tr -d '\\000'. If the file is UTF-16, add encoding=utf-16le.");
    }
    while (view_.starts_with("\xef\xbb\xbf")) view_.remove_prefix(3);
    if (view_.ends_with('\x1a')) view_.remove_suffix(1);  // DOS ends files so
    view_ = without_fence(view_);
}

std::size_t count_line_ends(std::string_view text) {
    std::size_t count = 0;
    for (std::size_t at = 0; (at = find_byte(text, at, is_line_end)) < text.size(); ++at) {
        if (text[at] == '\r' || at == 0 || text[at - 1] != '\r') ++count;
    }
    return count;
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
