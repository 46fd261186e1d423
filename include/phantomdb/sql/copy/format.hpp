/// @file Defines the text and CSV forms of COPY: rows to bytes, bytes to fields. Pure; no session needed.
#pragma once

#include <phantomdb/sql/session.hpp>

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// Writes rows in the form a request asks for.
class copy_writer {
public:
    copy_writer(copy_request const& request, format_settings const& settings);

    void append_header(std::string& out) const;
    void append_row(std::string& out, row_block const& block, std::size_t row);

private:
    void append_text_field(std::string& out, std::string_view text) const;
    void append_csv_field(std::string& out, std::string_view text, bool quoted, bool only) const;

    copy_request const& request_;
    format_settings const& settings_;
    std::vector<bool> quoted_;
    std::string scratch_;
};

/// A field of an input row; nothing for NULL.
struct copy_field {
    std::string_view text;
    bool null = false;
};

/// Cuts a line into fields.
class field_splitter {
public:
    explicit field_splitter(copy_request const& request) : request_(request) {}

    /// The fields borrow from the line, or from this object until the next call.
    void split(std::string_view line, std::vector<copy_field>& fields);
    bool owns(copy_field const& field) const {
        return std::less_equal<>()(unescaped_.data(), field.text.data()) &&
               std::less_equal<>()(field.text.data(), unescaped_.data() + unescaped_.size());
    }

private:
    std::size_t take_plain_fields(std::string_view line, std::size_t from, char special,
                                  std::vector<copy_field>& fields) const;
    void split_text(std::string_view line, std::vector<copy_field>& fields);
    void split_csv(std::string_view line, std::vector<copy_field>& fields);

    copy_request const& request_;
    std::string unescaped_;
};

/// Cuts a stream of UTF-8 into rows of fields. A line ends at "\n", "\r\n" or "\r\r\n" (what "\r\n" becomes in a program that
/// writes text on Windows); or at "\r" alone where the first line does. Blank lines are no rows where rows have several columns.
/// Throws 22P04 for what the form does not allow.
class copy_reader {
public:
    explicit copy_reader(copy_request const& request) : request_(request) {}

    /// More input. What comes behind the line "\." is not read.
    void feed(std::string_view bytes) {
        if (finished_) look_behind_end(bytes);
        else input_.append(bytes);
    }
    void end() { ended_ = true; }

    /// The next row; false: there is none (yet, unless `end` was said). Fields are borrowed until the next call.
    bool next(std::vector<copy_field>& fields);
    /// Does the same, but only sets `line` and `line_text`.
    bool next_line();

    /// What is read next is the line behind the last row, of which there is no text yet.
    void expect_line();
    /// The line of the input that the last row ended in, or that is being read, from 1; and the text of the row, if there is one.
    std::size_t line() const { return line_; }
    std::optional<std::string_view> line_text() const { return line_text_; }

    /// Whether there was more than blanks behind the line "\.".
    bool has_more_behind_end() const { return has_more_behind_end_; }
    /// The line of the first quote within a value that took line ends into it; 0: none did. PostgreSQL's CSV allows that, but it is
    /// more likely that somebody wrote inches.
    std::size_t odd_quote_line() const { return odd_quote_line_; }

private:
    enum class line_end { unknown, newline, carriage_return };

    bool skip_ordinary_bytes();
    std::optional<std::string_view> take_line();
    std::optional<std::string_view> take_last_line();
    std::string_view cut_line(std::size_t end_size);
    void toggle_quotes();
    void look_behind_end(std::string_view bytes);
    std::size_t escape_size() const;
    std::size_t line_end_size();
    bool is_blank(std::string_view line) const;
    [[noreturn]] void refuse_line_end(std::string const& name, std::string const& escape);

    copy_request const& request_;
    std::string input_;
    std::size_t at_ = 0, scanned_ = 0;  ///< where the line begins, and how far its end was looked for
    bool in_quotes_ = false, ended_ = false, finished_ = false;
    line_end line_end_ = line_end::unknown;
    std::size_t lines_passed_ = 0, quote_line_ = 0;  ///< line ends seen, also in quotes; where the last quote began
    bool is_inner_quote_ = false, has_more_behind_end_ = false;
    std::size_t odd_quote_line_ = 0;
    std::size_t line_ = 0;
    std::optional<std::string_view> line_text_;
    field_splitter splitter_{request_};
};

}  // namespace phantomdb::sql
