#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/text_rows.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// Writes at most twice the size of the text, and returns the position behind it.
char* write_with_copy_escapes(char* out, std::string_view text) {
    auto const needs_escape = [](byte_block bytes) { return (bytes == '\\') | (bytes == '\t') | is_line_end(bytes); };
    for (;;) {
        std::size_t const size = find_byte(text, 0, needs_escape);
        out = std::copy_n(text.begin(), size, out);
        if (size == text.size()) return out;
        *out++ = '\\';
        *out++ = text[size] == '\t' ? 't' : text[size] == '\n' ? 'n' : text[size] == '\r' ? 'r' : '\\';
        text.remove_prefix(size + 1);
    }
}

/// Reads `-12` or `12.50` with at most 18 digits. Returns false for any other text.
bool read_short_decimal(std::string_view text, std::int64_t& coefficient, int& scale) {
    bool const is_negative = take_prefix(text, "-");
    if (text.empty() || text.size() > 18 || text.back() == '.') return false;
    coefficient = 0;
    scale = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (is_ascii_digit(text[at])) coefficient = coefficient * 10 + (text[at] - '0');
        else if (text[at] == '.' && scale == 0) scale = static_cast<int>(text.size() - at - 1);
        else return false;
    }
    if (is_negative) coefficient = -coefficient;
    return true;
}

class text_value_reader final : public formats::table_reader {
public:
    text_value_reader(text_rows rows, import_layout const& layout, time_zone const& zone)
        : start_(std::move(rows)), rows_(start_), row_count_(layout.rows), values_(layout.columns.size()) {
        settings_.zone = &zone;
        for (import_column const& column : layout.columns) {
            parsed_script const script = parse("SELECT NULL::" + column.type);
            ast const cast = script.statements().front().node.list("targetList").front()["val"];
            wanted_.push_back(columns_.size());
            columns_.push_back({column.name, type_of(cast["typeName"], script.text())});
        }
    }

    std::vector<formats::file_column> const& columns() const override { return columns_; }
    std::uint64_t row_count() const override { return row_count_; }

    void rewind(std::vector<bool> const& wanted) override {
        rows_ = start_;
        wanted_.clear();
        for (std::size_t index = 0; index < values_.size(); ++index) {
            values_[index] = {};
            if (wanted[index]) wanted_.push_back(index);
        }
    }

    std::span<nullable_datum const> next_row() override {
        if (!rows_.next()) return {};
        memory_.reset();
        for (std::size_t const index : wanted_) {
            auto const text = rows_.text(index);
            values_[index] = text ? value_of(*text, rows_.field(index), columns_[index].type) : nullable_datum{};
        }
        return values_;
    }

private:
    /// The types are those of a new table, and so have no modifiers.
    datum value_of(std::string_view text, file_field const& field, sql_type type) {
        bool const is_in_row = text.data() == field.text.data();
        if (type.id == type_id::text && is_in_row && field.is_plain) return text;
        std::int64_t coefficient = 0;
        int scale = 0;
        if ((type.id == type_id::int8 || type.id == type_id::numeric) && read_short_decimal(text, coefficient, scale)) {
            if (type.id == type_id::numeric) return numeric::from(coefficient, scale);
            if (scale == 0) return coefficient;
        }
        if (type.id == type_id::date && shape_of(text) == shapes::date) {
            char const* const at = text.data();
            return days_from_civil({two_digits_at(at) * 100 + two_digits_at(at + 2),
                                    static_cast<int>(two_digits_at(at + 5)), static_cast<int>(two_digits_at(at + 8))});
        }
        return parse_text(type, is_in_row ? text : memory_.copy(text), memory_, settings_);
    }

    text_rows start_, rows_;
    std::uint64_t row_count_;
    std::vector<formats::file_column> columns_;
    std::vector<std::size_t> wanted_;
    std::vector<nullable_datum> values_;
    format_settings settings_;
    arena memory_;
};

}  // namespace

bool text_rows::next_piece(std::string& piece) {
    constexpr std::size_t piece_bytes = 65536, spare_bytes = 4096;
    piece.resize(piece_bytes + spare_bytes);
    char* out = piece.data();
    char* end = out + piece.size();
    std::size_t const count = columns_.size();
    while (static_cast<std::size_t>(out - piece.data()) < piece_bytes && next()) {
        for (std::size_t index = 0; index < count; ++index) {
            file_field const& source = field(index);
            auto const converted = text(index);
            std::string_view const value = converted.value_or("\\N");
            if (std::size_t const most = value.size() * 2 + 1; static_cast<std::size_t>(end - out) < most) {
                auto const used = static_cast<std::size_t>(out - piece.data());
                piece.resize(used + most + spare_bytes);
                out = piece.data() + used;
                end = piece.data() + piece.size();
            }
            if (!converted || (source.is_plain && value.data() == source.text.data()))
                out = std::copy_n(value.data(), value.size(), out);
            else out = write_with_copy_escapes(out, value);
            *out++ = '\t';
        }
        out[-1] = '\n';
    }
    piece.resize(static_cast<std::size_t>(out - piece.data()));
    return !piece.empty();
}

std::unique_ptr<formats::table_reader> read_text_values(text_rows rows, import_layout const& layout,
                                                        time_zone const& zone) {
    return std::make_unique<text_value_reader>(std::move(rows), layout, zone);
}

}  // namespace phantomdb::sql::importing
