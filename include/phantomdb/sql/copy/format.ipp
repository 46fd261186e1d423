#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/sql/import/byte_scan.hpp>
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

/// Goes to the next byte that may end a line or keep it from ending. Returns false at the end of the input.
bool copy_reader::skip_ordinary_bytes() {
    bool const csv = request_.format == copy_request::layout::csv;
    importing::byte_block const quote = importing::repeated_byte(csv ? request_.quote : '\\');
    importing::byte_block const escape = importing::repeated_byte(csv ? request_.escape : '\\');
    scanned_ = importing::find_byte(input_, scanned_, [&](importing::byte_block bytes) {
        return importing::is_line_end(bytes) | (bytes == quote) | (bytes == escape);
    });
    return scanned_ != input_.size();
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
    return importing::find_byte(line, from, [&](importing::byte_block bytes) {
        return (bytes == importing::repeated_byte(a)) | (bytes == importing::repeated_byte(b));
    });
}

/// Returns a bit for each of the 16 bytes from `at` on that is within the line and is `a` or `b`.
unsigned places_of(std::string_view line, std::size_t at, char a, char b) {
    std::size_t const rest = line.size() - at;
    std::size_t const overlap = rest < 16 && line.size() >= 16 ? 16 - rest : 0;
    importing::byte_block bytes{};
    if (line.size() >= 16) bytes = importing::load_block(&line[at - overlap]);
    else std::memcpy(&bytes, &line[at], rest);
    return importing::matching_bits((bytes == importing::repeated_byte(a)) | (bytes == importing::repeated_byte(b))) >>
           overlap;
}

}  // namespace

/// Adds the fields from `from` on that lack `special`. Returns the start of the first that has it, or else npos.
std::size_t field_splitter::take_plain_fields(std::string_view line, std::size_t from, char special,
                                              std::vector<copy_field>& fields) const {
    if (!request_.force_not_null.empty()) return from;
    char const delimiter = request_.delimiter;
    std::string_view const null_text = request_.null_text;
    auto const add = [&](std::size_t end) {
        copy_field& field = fields.emplace_back();
        field.text = std::string_view(line.data() + from, end - from);
        field.null =
            field.text.size() == null_text.size() && std::ranges::equal(field.text, null_text, std::equal_to());
        from = end + 1;
    };
    for (std::size_t at = from; at < line.size(); at += 16) {
        for (unsigned bits = places_of(line, at, delimiter, special); bits != 0; bits &= bits - 1) {
            std::size_t const place = at + static_cast<std::size_t>(std::countr_zero(bits));
            if (line[place] != delimiter) return from;
            add(place);
        }
    }
    add(line.size());
    return std::string_view::npos;
}

void field_splitter::split_text(std::string_view line, std::vector<copy_field>& fields) {
    for (std::size_t i = 0; (i = take_plain_fields(line, i, '\\', fields)) != line.npos;) {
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
    // Returns the end of a field that is one quoted text without escapes, and so needs no copy; or else 0.
    auto const end_of_quoted = [&](std::size_t begin) -> std::size_t {
        if (begin == line.size() || line[begin] != request_.quote) return 0;
        std::size_t const last = next_of(line, begin + 1, request_.quote, request_.escape);
        if (last == line.size() || line[last] != request_.quote) return 0;
        return last + 1 == line.size() || line[last + 1] == request_.delimiter ? last + 1 : 0;
    };
    for (std::size_t i = 0; (i = take_plain_fields(line, i, request_.quote, fields)) != line.npos;) {
        std::size_t const begin = i, out = unescaped_.size(), quoted_end = end_of_quoted(i);
        bool saw_quote = quoted_end != 0, quoting = false;
        i = saw_quote ? quoted_end : next_of(line, i, request_.delimiter, request_.quote);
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
        std::string_view text = quoted_end != 0 ? raw.substr(1, raw.size() - 2)
                                : saw_quote     ? std::string_view(unescaped_).substr(out)
                                                : raw;
        std::size_t column = fields.size();
        bool null = text == request_.null_text && (!saw_quote || forced(request_.force_null, column)) &&
                    !forced(request_.force_not_null, column);
        fields.push_back({text, null});
        if (i >= line.size()) return;
        ++i;
    }
}

}  // namespace phantomdb::sql
