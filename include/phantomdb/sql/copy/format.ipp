#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>

namespace phantomdb::sql {

copy_writer::copy_writer(copy_request const& request, format_settings const& settings)
    : request_(request), settings_(settings), quoted_(request.columns.size(), false) {
    for (std::int16_t column : request.force_quote) quoted_[static_cast<std::size_t>(column)] = true;
}

void copy_writer::append_header(std::string& out) const {
    bool csv = request_.format == copy_request::layout::csv;
    for (std::size_t i = 0; i < request_.columns.size(); ++i) {
        if (i) out += request_.delimiter;
        if (csv) append_csv_field(out, request_.columns[i].name, false, request_.columns.size() == 1);
        else append_text_field(out, request_.columns[i].name);
    }
    out += '\n';
}

namespace {

/// At the beginning of a file it says what the file is in, and belongs to no value: one that has it must look different there.
constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";

}  // namespace

void copy_writer::append_row(std::string& out, row_block const& block, std::size_t row) {
    bool csv = request_.format == copy_request::layout::csv;
    for (std::size_t c = 0; c < request_.columns.size(); ++c) {
        if (c) out += request_.delimiter;
        if (block.nulls[c][row] != 0) {
            out += request_.null_text;
            continue;
        }
        scratch_.clear();
        append_text(scratch_, request_.columns[c].type, block.columns[c][row], settings_);
        if (csv) append_csv_field(out, scratch_, quoted_[c], request_.columns.size() == 1);
        else append_text_field(out, scratch_);
    }
    out += '\n';
}

void copy_writer::append_text_field(std::string& out, std::string_view text) const {
    if (text.starts_with(byte_order_mark)) {
        out += "\\xef\\xbb\\xbf";
        text.remove_prefix(byte_order_mark.size());
    }
    for (char c : text) {
        switch (c) {
            case '\b': out += "\\b"; break;
            case '\f': out += "\\f"; break;
            case '\n': out += "\\n"; break;
            case '\r': out += "\\r"; break;
            case '\t': out += "\\t"; break;
            case '\v': out += "\\v"; break;
            case '\\': out += "\\\\"; break;
            default:
                if (c == request_.delimiter) out += '\\';
                out += c;
        }
    }
}

void copy_writer::append_csv_field(std::string& out, std::string_view text, bool quoted, bool only) const {
    if (!quoted) {
        quoted = text == request_.null_text || text.starts_with(byte_order_mark) || (only && text == "\\.") ||
                 std::any_of(text.begin(), text.end(), [&](char c) {
                     return c == request_.delimiter || c == request_.quote || c == '\n' || c == '\r';
                 });
    }
    if (!quoted) {
        out += text;
        return;
    }
    out += request_.quote;
    for (char c : text) {
        if (c == request_.quote || c == request_.escape) out += request_.escape;
        out += c;
    }
    out += request_.quote;
}

// ---- input ----

copy_reader::copy_reader(copy_request const& request) : request_(request) {
    bool const csv = request.format == copy_request::layout::csv;
    for (char const c : {'\n', '\r', csv ? request.quote : '\\', csv ? request.escape : '\\'})
        is_special_[static_cast<unsigned char>(c)] = true;
}

/// False at the end of the input.
bool copy_reader::skip_ordinary_bytes() {
    char const* const begin = input_.data();
    char const* const end = begin + input_.size();
    char const* at = begin + scanned_;
    auto const is_special = [&](std::ptrdiff_t i) { return unsigned{is_special_[static_cast<unsigned char>(at[i])]}; };
    while (end - at >= 4 && (is_special(0) | is_special(1) | is_special(2) | is_special(3)) == 0) at += 4;
    while (at != end && is_special(0) == 0) ++at;
    scanned_ = static_cast<std::size_t>(at - begin);
    return at != end;
}

std::optional<std::string_view> copy_reader::take_line() {
    bool const csv = request_.format == copy_request::layout::csv;
    if (at_ > (std::size_t{1} << 20)) {  // keep what is still needed only
        input_.erase(0, at_);
        scanned_ -= at_;
        at_ = 0;
    }
    while (skip_ordinary_bytes()) {
        char const c = input_[scanned_];
        if (csv ? in_quotes_ && c == request_.escape && request_.escape != request_.quote : c == '\\') {
            if (scanned_ + 1 >= input_.size() && !ended_) return std::nullopt;
            scanned_ += escape_size();
            continue;
        }
        if (csv && c == request_.quote) {
            toggle_quotes();
        } else if (in_quotes_) {
            lines_passed_ += c == (line_end_ == line_end::carriage_return ? '\r' : '\n') ? 1u : 0u;
        } else if (c == '\n' || c == '\r') {
            std::size_t const size = line_end_size();
            if (size == 0) return std::nullopt;
            return cut_line(size);
        }
        ++scanned_;
    }
    return ended_ && at_ < input_.size() ? take_last_line() : std::nullopt;
}

void copy_reader::toggle_quotes() {
    in_quotes_ = !in_quotes_;
    if (in_quotes_) {
        char const before = scanned_ == at_ ? request_.delimiter : input_[scanned_ - 1];
        if (before == request_.quote) return;  // a quote written twice
        is_inner_quote_ = before != request_.delimiter && before != ' ';
        quote_line_ = lines_passed_ + 1;
    } else if (is_inner_quote_ && odd_quote_line_ == 0 && lines_passed_ + 1 > quote_line_) {
        odd_quote_line_ = quote_line_;
    }
}

void copy_reader::look_behind_end(std::string_view bytes) {
    has_more_behind_end_ = has_more_behind_end_ || bytes.find_first_not_of(" \r\n") != bytes.npos;
}

/// The line that has no end.
std::optional<std::string_view> copy_reader::take_last_line() {
    if (!in_quotes_) return cut_line(0);
    line_ = lines_passed_ + 1;
    line_text_ = std::string_view(input_).substr(at_);
    throw error(errc::bad_copy_file_format, "unterminated CSV quoted field")
        .with_detail("The quote begins in line " + std::to_string(quote_line_) + ".");
}

std::string_view copy_reader::cut_line(std::size_t end_size) {
    std::string_view const line(input_.data() + at_, scanned_ - at_);
    at_ = scanned_ += end_size;
    line_ = ++lines_passed_;
    return line;
}

/// Bytes from an escape character on that cannot end a line or a quote. The end of a line may come in two bytes, which stay together.
std::size_t copy_reader::escape_size() const {
    if (scanned_ + 1 >= input_.size()) return 1;
    char const next = input_[scanned_ + 1];
    bool const escapes = request_.format == copy_request::layout::csv
                             ? next == request_.quote || next == request_.escape
                             : next != '\r' || line_end_ == line_end::carriage_return;
    return escapes ? 2 : 1;
}

/// Bytes of the line end that begins here; 0 where those behind are needed to tell.
std::size_t copy_reader::line_end_size() {
    std::string_view const rest = std::string_view(input_).substr(scanned_);
    if (rest[0] == '\n') {
        if (line_end_ == line_end::carriage_return) refuse_line_end("newline", "\\n");
        line_end_ = line_end::newline;
        return 1;
    }
    std::size_t const returns = rest.starts_with("\r\r") ? 2 : 1;
    if (rest.size() <= returns && !ended_) return 0;
    if (rest.size() > returns && rest[returns] == '\n') {
        if (line_end_ == line_end::unknown) line_end_ = line_end::newline;
        return returns + 1;
    }
    if (line_end_ == line_end::newline && rest.size() > 1) refuse_line_end("carriage return", "\\r");
    if (line_end_ == line_end::unknown) line_end_ = line_end::carriage_return;
    return 1;
}

void copy_reader::refuse_line_end(std::string const& name, std::string const& escape) {
    expect_line();
    if (request_.format == copy_request::layout::csv) {
        throw error(errc::bad_copy_file_format, "unquoted " + name + " found in data")
            .with_hint("Use quoted CSV field to represent " + name + ".");
    }
    throw error(errc::bad_copy_file_format, "literal " + name + " found in data")
        .with_hint("Use \"" + escape + "\" to represent " + name + ".");
}

void copy_reader::expect_line() {
    line_ = lines_passed_ + 1;
    line_text_.reset();
}

/// Whether a line cannot be a row: there are several columns, and not even a delimiter.
bool copy_reader::is_blank(std::string_view line) const {
    if (request_.columns.size() < 2) return false;
    return line.empty() || (request_.delimiter != ' ' && line.find_first_not_of(' ') == line.npos);
}

bool copy_reader::next(std::vector<copy_field>& fields) {
    if (!next_line()) return false;
    splitter_.split(*line_text_, fields);
    return true;
}

bool copy_reader::next_line() {
    if (finished_) return false;
    do line_text_ = take_line();
    while (line_text_ && is_blank(*line_text_));
    if (!line_text_) return false;
    if (*line_text_ == "\\.") {
        finished_ = true;
        look_behind_end(std::string_view(input_).substr(at_));
        return false;
    }
    return true;
}

void field_splitter::split(std::string_view line, std::vector<copy_field>& fields) {
    fields.clear();
    unescaped_.clear();
    unescaped_.reserve(line.size());  // fields point into it: it must not move
    if (request_.format == copy_request::layout::csv) split_csv(line, fields);
    else split_text(line, fields);
}

namespace {

/// Returns the first position from `from` on that has `a` or `b`, or else the size. Most fields need no copy.
std::size_t next_of(std::string_view line, std::size_t from, char a, char b) {
    while (from < line.size() && line[from] != a && line[from] != b) ++from;
    return from;
}

}  // namespace

void field_splitter::split_text(std::string_view line, std::vector<copy_field>& fields) {
    for (std::size_t i = 0;;) {
        std::size_t begin = i, out = unescaped_.size();
        bool escapes = false;
        i = next_of(line, i, request_.delimiter, '\\');
        if (i < line.size() && line[i] != request_.delimiter) unescaped_ += line.substr(begin, i - begin);
        while (i < line.size() && line[i] != request_.delimiter) {
            if (line[i] != '\\' || i + 1 >= line.size()) {
                unescaped_ += line[i++];
                continue;
            }
            escapes = true;
            char c = line[++i];
            ++i;
            auto octal = [&](char d) { return d >= '0' && d <= '7'; };
            auto hex = [](char d) {
                return d >= '0' && d <= '9'   ? d - '0'
                       : d >= 'a' && d <= 'f' ? d - 'a' + 10
                       : d >= 'A' && d <= 'F' ? d - 'A' + 10
                                              : -1;
            };
            if (octal(c)) {
                int value = c - '0';
                for (int n = 0; n < 2 && i < line.size() && octal(line[i]); ++n) value = value * 8 + (line[i++] - '0');
                unescaped_ += static_cast<char>(value);
            } else if (c == 'x' && i < line.size() && hex(line[i]) >= 0) {
                int value = hex(line[i++]);
                if (i < line.size() && hex(line[i]) >= 0) value = value * 16 + hex(line[i++]);
                unescaped_ += static_cast<char>(value);
            } else {
                unescaped_ += c == 'b'   ? '\b'
                              : c == 'f' ? '\f'
                              : c == 'n' ? '\n'
                              : c == 'r' ? '\r'
                              : c == 't' ? '\t'
                              : c == 'v' ? '\v'
                                         : c;
            }
        }
        std::string_view raw = line.substr(begin, i - begin);
        bool null = raw == request_.null_text;
        std::string_view text = escapes ? std::string_view(unescaped_).substr(out) : raw;
        fields.push_back({text, null});
        if (i >= line.size()) return;
        ++i;  // the delimiter
    }
}

void field_splitter::split_csv(std::string_view line, std::vector<copy_field>& fields) {
    auto forced = [](std::vector<std::int16_t> const& list, std::size_t column) {
        return std::find(list.begin(), list.end(), static_cast<std::int16_t>(column)) != list.end();
    };
    for (std::size_t i = 0;;) {
        std::size_t begin = i, out = unescaped_.size();
        bool saw_quote = false, quoting = false;
        i = next_of(line, i, request_.delimiter, request_.quote);
        if (i < line.size() && line[i] != request_.delimiter) unescaped_ += line.substr(begin, i - begin);
        while (i < line.size() && (quoting || line[i] != request_.delimiter)) {
            char c = line[i];
            if (!quoting && c == request_.quote) {
                saw_quote = quoting = true;
                ++i;
            } else if (quoting && c == request_.escape && i + 1 < line.size() &&
                       (line[i + 1] == request_.quote || line[i + 1] == request_.escape)) {
                unescaped_ += line[i + 1];
                i += 2;
            } else if (quoting && c == request_.quote) {
                quoting = false;
                ++i;
            } else {
                std::size_t const end =
                    next_of(line, i + 1, request_.quote, quoting ? request_.escape : request_.delimiter);
                unescaped_ += line.substr(i, end - i);
                i = end;
            }
        }
        std::string_view raw = line.substr(begin, i - begin);
        std::string_view text = saw_quote ? std::string_view(unescaped_).substr(out) : raw;
        std::size_t column = fields.size();
        bool null = text == request_.null_text && (!saw_quote || forced(request_.force_null, column)) &&
                    !forced(request_.force_not_null, column);
        fields.push_back({text, null});
        if (i >= line.size()) return;
        ++i;
    }
}

}  // namespace phantomdb::sql
