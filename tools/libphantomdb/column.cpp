#include "column.hpp"

#include <phantomdb/value/borrowed.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cstring>
#include <type_traits>

namespace phantomdb::c_api {
namespace {

column_layout layout_of(type_id type) {
    using enum type_id;
    switch (type) {
        case boolean: return column_layout::int8;
        case int2: return column_layout::int16;
        case int4:
        case date: return column_layout::int32;
        case oid: return column_layout::uint32;
        case int8:
        case time:
        case timestamp:
        case timestamptz: return column_layout::int64;
        case float4: return column_layout::float32;
        case float8: return column_layout::float64;
        case text:
        case varchar:
        case bpchar:
        case name:
        case bytea: return column_layout::bytes;
        case numeric:
        case interval: return column_layout::datums;
        default: break;
    }
    if (!is_array(type) || is_catalog_vector(type)) return column_layout::printed;
    type_id const element = element_of(type);
    bool const is_list = element == uuid || element == json || element == jsonb;
    return is_list || layout_of(element) != column_layout::printed ? column_layout::datums : column_layout::printed;
}

template <class T>
void append_numbers(buffer& values, datum const* cells, std::uint8_t const* is_null, std::size_t count) {
    T* const numbers = values.extend<T>(count);
    for (std::size_t row = 0; row < count; ++row) {
        if (is_null != nullptr && is_null[row] != 0) numbers[row] = 0;
        else if constexpr (std::is_floating_point_v<T>) numbers[row] = static_cast<T>(cells[row].d);
        else numbers[row] = static_cast<T>(cells[row].i);
    }
}

/// Copies a string. Most are short, and two overlapping moves cost less than a call.
void copy_string(char* target, std::string_view text) {
    std::size_t const size = text.size();
    if (size >= 8 && size <= 16) {
        std::memcpy(target, text.data(), 8);
        std::memcpy(target + size - 8, text.data() + size - 8, 8);
    } else if (size != 0) {
        std::memcpy(target, text.data(), size);
    }
}

void append_strings(stored_column& column, datum const* cells, std::uint8_t const* is_null, std::size_t count) {
    auto* const ends = column.values.extend<std::int64_t>(count);
    std::size_t const start = column.bytes.size();
    std::size_t end = start;
    for (std::size_t row = 0; row < count; ++row) {
        if (is_null == nullptr || is_null[row] == 0) end += cells[row].t.size();
        ends[row] = static_cast<std::int64_t>(end);
    }
    char* target = column.bytes.extend<char>(end - start);
    for (std::size_t row = 0; row < count; ++row) {
        if (is_null != nullptr && is_null[row] != 0) continue;
        copy_string(target, cells[row].t);
        target += cells[row].t.size();
    }
}

void append_printed(stored_column& column, datum const* cells, std::uint8_t const* is_null, std::size_t count,
                    format_settings const& formats) {
    auto* const ends = column.values.extend<std::int64_t>(count);
    std::string text;
    for (std::size_t row = 0; row < count; ++row) {
        text.clear();
        if (is_null == nullptr || is_null[row] == 0) append_text(text, column.type, cells[row], formats);
        copy_string(column.bytes.extend<char>(text.size()), text);
        ends[row] = static_cast<std::int64_t>(column.bytes.size());
    }
}

bool has_null(std::uint8_t const* is_null, std::size_t count) {
    if (is_null == nullptr || count == 0) return false;
    return is_null[0] != 0 || (count > 1 && std::memcmp(is_null, is_null + 1, count - 1) != 0);
}

}  // namespace

void stored_column::reset(sql_type new_type) {
    type = new_type;
    layout = layout_of(type.id);
    rows = 0;
    values.clear();
    bytes.clear();
    nulls.clear();
    borrowed.reset();
    bool const has_offsets = layout == column_layout::bytes || layout == column_layout::printed;
    // Arrow wants no null pointers, even for empty buffers.
    auto* const first_offset = values.extend<std::int64_t>(has_offsets ? 1 : 0);
    if (!has_offsets) return;
    *first_offset = 0;
    bytes.extend<char>(0);
}

void stored_column::append(datum const* cells, std::uint8_t const* is_null, std::size_t count,
                           format_settings const& formats) {
    if (!has_null(is_null, count)) is_null = nullptr;
    if (is_null != nullptr || nulls.size() != 0) {
        std::size_t const missing = rows + count - nulls.size();
        auto* const flags = nulls.extend<std::uint8_t>(missing);
        std::memset(flags, 0, missing);
        if (is_null != nullptr) std::memcpy(flags + missing - count, is_null, count);
    }
    rows += count;
    switch (layout) {
        case column_layout::int8: return append_numbers<std::int8_t>(values, cells, is_null, count);
        case column_layout::int16: return append_numbers<std::int16_t>(values, cells, is_null, count);
        case column_layout::int32: return append_numbers<std::int32_t>(values, cells, is_null, count);
        case column_layout::uint32: return append_numbers<std::uint32_t>(values, cells, is_null, count);
        case column_layout::int64: return append_numbers<std::int64_t>(values, cells, is_null, count);
        case column_layout::float32: return append_numbers<float>(values, cells, is_null, count);
        case column_layout::float64: return append_numbers<double>(values, cells, is_null, count);
        case column_layout::bytes: return append_strings(*this, cells, is_null, count);
        case column_layout::printed: return append_printed(*this, cells, is_null, count, formats);
        case column_layout::datums: {
            auto* const copies = values.extend<datum>(count);
            for (std::size_t row = 0; row < count; ++row)
                copies[row] =
                    is_null != nullptr && is_null[row] != 0 ? datum() : kept_in(borrowed, type.id, cells[row]);
        }
    }
}

datum stored_column::at(std::size_t row) const {
    switch (layout) {
        case column_layout::int8: return std::int64_t{values.as<std::int8_t>()[row]};
        case column_layout::int16: return std::int64_t{values.as<std::int16_t>()[row]};
        case column_layout::int32: return std::int64_t{values.as<std::int32_t>()[row]};
        case column_layout::uint32: return std::int64_t{values.as<std::uint32_t>()[row]};
        case column_layout::int64: return values.as<std::int64_t>()[row];
        case column_layout::float32: return double{values.as<float>()[row]};
        case column_layout::float64: return values.as<double>()[row];
        case column_layout::datums: return values.as<datum>()[row];
        case column_layout::bytes:
        case column_layout::printed: break;
    }
    std::int64_t const* const offsets = values.as<std::int64_t>() + row;
    return std::string_view(bytes.as<char>() + offsets[0], static_cast<std::size_t>(offsets[1] - offsets[0]));
}

}  // namespace phantomdb::c_api
