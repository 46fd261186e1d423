#pragma once

#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/csv_reader.hpp>

#include <bit>
#include <cstdint>

namespace phantomdb::sql::importing {
namespace {

constexpr std::size_t most_csv_fields = 16384;  // A spreadsheet may write all its empty columns.

bool ends_csv_line(char c) { return c == '\n' || c == '\r'; }

[[noreturn]] void refuse_quotes(std::string const& before, std::size_t line, char const* behind,
                                std::string_view value) {
    refuse_file(before + line_name(line) + behind + cited(value),
                "A quote within quotes is written twice. If the file writes \\\" instead, add escape=backslash; if its "
                "quotes are ordinary text, quote=none.");
}

[[gnu::noinline]] file_field* append_field(file_row& row) {
    if (row.fields.size() == most_csv_fields)
        refuse_file(line_name(row.line) + " has more fields than a table can have columns",
                    "Check separator=CHARACTER.");
    return &row.fields.emplace_back();
}

constexpr int window_bytes = 64;

/// What the 64 bytes from the start of a field hold.
struct csv_window {
    /// The offset of the first quote, byte that is not plain, or blank or `=` at the edge of a field. It is 64 if there is none.
    int obstacle;
    std::uint64_t separators;  ///< It has a bit for each separator before the obstacle.
};

[[gnu::always_inline]] inline csv_window scan_window(char const* at, byte_block marks, byte_block quotes) {
    std::uint64_t separators = 0, special = 0, blanks = 0;
#pragma GCC unroll 4
    for (int offset = 0; offset < window_bytes; offset += 16) {
        byte_block const block = load_block(at + offset), is_mark = block == marks;
        separators |= std::uint64_t{matching_bits(is_mark)} << offset;
        special |= std::uint64_t{matching_bits((is_not_plain(block) & ~is_mark) | (block == quotes))} << offset;
        blanks |= std::uint64_t{matching_bits((block == ' ') | (block == '='))} << offset;
    }
    std::uint64_t const edges = 1 | separators << 1 | (separators | special) >> 1 | std::uint64_t{1} << 63;
    std::uint64_t const obstacles = special | (blanks & edges);
    return {std::countr_zero(obstacles), separators & (obstacles - 1) & ~obstacles};
}

}  // namespace

void csv_reader::skip_line() {
    if (at_ != end_ && *at_ != '\n') at_ = find_byte(at_, end_, is_line_end);
    if (at_ != end_ && *at_ == '\r') ++at_;
    if (at_ != end_ && *at_ == '\n') ++at_;
    ++line_;
}

bool csv_reader::next(file_row& row) {
    for (; at_ != end_; ++empty_rows) {
        row.line = line_;
        row.offset = static_cast<std::size_t>(at_ - begin_);
        row.texts.reset();
        bool const has_values = read_row(row);
        skip_line();
        if (has_values) return true;
    }
    return false;
}

inline bool csv_reader::read_row(file_row& row) {
    // The members are copied, because the compiler must assume that a write to a field changes them.
    char const* at = at_;
    char const* const end = end_;
    char const mark = separator, quote = quote_;
    byte_block const marks = repeated_byte(mark), quotes = repeated_byte(quote);
    file_field* next = row.fields.data();
    file_field* fields_end = next + row.fields.size();
    auto const add_field = [&]() -> file_field& {
        if (next == fields_end) [[unlikely]] {
            next = append_field(row);
            fields_end = next + 1;
        }
        return *next++;
    };
    std::size_t bytes = 0;
    auto const add_plain_field = [&](char const* stop) {
        add_field() = {{at, stop}, stop == at, {}, false, true};
        bytes += static_cast<std::size_t>(stop - at);
    };
    for (;;) {
        // Most fields are plain and not quoted. All of those before the first obstacle are split at once.
        if (end - at > window_bytes && *at != quote && mark != ' ') {
            char const* const first = at;
            csv_window const window = scan_window(first, marks, quotes);
            for (std::uint64_t rest = window.separators; rest != 0; rest &= rest - 1) {
                char const* const stop = first + std::countr_zero(rest);
                add_plain_field(stop);
                at = stop + 1;
            }
            if (char const* const obstacle = first + window.obstacle; ends_csv_line(*obstacle)) {
                add_plain_field(obstacle);
                at = obstacle;
                break;
            }
            if (window.obstacle == window_bytes && at != first) continue;
        }
        file_field& field = add_field();
        at = read_field(at, field, row.texts);
        bytes += field.text.size();
        if (at == end || ends_csv_line(*at)) break;
        if (mark != ' ') ++at;
    }
    if (next != fields_end) row.fields.resize(static_cast<std::size_t>(next - row.fields.data()));
    at_ = at;
    return bytes > 0;
}

inline char const* csv_reader::skip_spaces(char const* at) const {
    while (at != end_ && *at == ' ') ++at;
    return at;
}

[[gnu::always_inline]] inline char const* csv_reader::read_field(char const* at, file_field& field, arena& texts) {
    char const* const first = skip_spaces(at);
    at = first != end_ && *first == quote_ ? read_quoted(first + 1, field, texts) : read_unquoted(at, first, field);
    if (field.text.starts_with('=')) unwrap_formula(field);
    return at;
}

inline char const* csv_reader::read_unquoted(char const* from, char const* at, file_field& field) {
    byte_block const marks = repeated_byte(separator);
    at = find_byte(at, end_, [&](byte_block block) { return (block == marks) | is_line_end(block); });
    std::string_view const text = without_blanks({from, at});
    field = {text, text.empty()};
    if (separator == ' ') return skip_spaces(at);
    if (trimmed_line == 0 && !text.empty() && from + text.size() != at) trimmed_line = line_;
    return at;
}

[[gnu::always_inline]] inline char const* csv_reader::read_quoted(char const* at, file_field& field, arena& texts) {
    char const* const from = at;
    byte_block const quotes = repeated_byte(quote_);
    bool is_plain = true, has_escapes = false, has_line_ends = false;
    for (;;) {
        if (is_plain) at = find_byte(at, end_, [&](byte_block b) { return (b == quotes) | is_not_plain(b); });
        else at = find_byte(at, end_, [&](byte_block b) { return (b == quotes) | (b == '\\') | is_line_end(b); });
        if (at == end_) refuse_quotes("the quote that opens in ", line_, " is never closed: ", {from, end_});
        char const c = *at++;
        bool const is_escape =
            at != end_ && (c == quote_ ? *at == quote_ : c == '\\' && escapes_ && (*at == '\\' || *at == quote_));
        if (c == quote_ && !is_escape) break;
        is_plain = is_plain && c == quote_ && c != '\\' && c >= ' ';
        has_line_ends = has_line_ends || ends_csv_line(c);
        has_escapes = has_escapes || is_escape;
        if (is_escape) ++at;
    }
    std::string_view const text(from, at - 1);
    at = skip_spaces(at);
    if (separator != ' ' && at != end_ && *at != separator && !ends_csv_line(*at))
        refuse_quotes("text follows the closing quote of a value that begins in ", line_, ": ", {from, end_});
    field = {has_escapes ? without_escapes(text, texts) : text, false, {}, false, is_plain};
    if (has_line_ends) line_ += count_line_ends(text);
    return at;
}

std::string_view csv_reader::without_escapes(std::string_view text, arena& texts) const {
    char* const copy = texts.allocate(text.size());
    std::size_t size = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (at + 1 < text.size() &&
            (text[at] == quote_ || (text[at] == '\\' && escapes_ && (text[at + 1] == '\\' || text[at + 1] == quote_))))
            ++at;
        copy[size++] = text[at];
    }
    return {copy, size};
}

/// Programs write `="007"` so that a spreadsheet keeps the zeros.
void csv_reader::unwrap_formula(file_field& field) {
    std::string_view const text = field.text;
    if (keeps_formulas_ || text.size() < 3 || text[1] != '"' || text.find('"', 2) != text.size() - 1) return;
    field.text = text.substr(2, text.size() - 3);
    field.is_string = true;
    if (formula_line == 0) formula_line = line_;
}

}  // namespace phantomdb::sql::importing
