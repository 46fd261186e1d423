/// @file Defines `file_text`, the bytes of a file as UTF-8, and how messages of an import cite it.
#pragma once

#include <phantomdb/formats/spool.hpp>
#include <phantomdb/sql/import/text_progress.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

using note_list = std::vector<std::string>;

/// Valid UTF-8 without zero bytes, a byte order mark or a Markdown fence. Lines keep their numbers.
class file_text {
public:
    /// A byte order mark wins over `named_encoding`; without both the encoding is detected. `bytes` have to outlive this.
    /// Throws 22021 where they are no text, or where the encoding cannot be told.
    file_text(std::string_view bytes, std::string const& named_encoding, note_list& notes, text_progress& progress);
    file_text(file_text const&) = delete;
    file_text& operator=(file_text const&) = delete;

    std::string_view view() const { return view_; }
    std::string const& encoding() const { return encoding_; }

private:
    formats::spool converted_;
    std::string encoding_;
    std::string_view view_;
};

/// LF, CR LF and CR count as one each.
std::size_t count_line_ends(std::string_view text);
/// Without ASCII white space at either end.
inline std::string_view without_blanks(std::string_view text) {
    auto const is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
    while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
    return text;
}
/// For a message: in double quotes, cut to 60 characters, without control characters.
std::string cited(std::string_view text);
/// In lower case, with accents composed.
std::string folded(std::string_view text);
/// `Unit Price (€)` gives `unit_price`; empty for a heading without letters and digits. Leaves room for a suffix.
std::string plain_name(std::string_view heading);
/// "line 3".
inline std::string line_name(std::size_t line) { return "line " + std::to_string(line); }

/// Throws 22P04.
[[noreturn]] void refuse_file(std::string message, std::string hint);

}  // namespace phantomdb::sql::importing
