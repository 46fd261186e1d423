#include "result.hpp"

#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/wire_modifier.hpp>

#include <charconv>

namespace phantomdb::c_api {
namespace {

/// The small result that was freed last. Reusing it saves a read by key all allocations for its result.
std::atomic<phantomdb_result*> spare_result{nullptr};

bool is_small(phantomdb_result const& result) {
    constexpr std::size_t most_bytes = std::size_t{64} << 10;
    std::size_t bytes = 0;
    for (stored_column const& column : result.columns) bytes += column.reserved_bytes();
    return bytes <= most_bytes;
}

stored_column const* find_column(phantomdb_result const* result, std::size_t column) {
    return result != nullptr && column < result->columns.size() ? &result->columns[column] : nullptr;
}

stored_column const& column_of_cell(phantomdb_result const* result, std::size_t row, std::size_t column) {
    if (row >= required(result, "result").rows || column >= result->columns.size()) [[unlikely]] {
        throw error(errc::invalid_parameter_value,
                    "the result has no column " + std::to_string(column) + " in row " + std::to_string(row));
    }
    return result->columns[column];
}

phantomdb_value bytes_value(int form, std::string_view bytes) { return {form, 0, 0, bytes.data(), bytes.size()}; }

phantomdb_value text_value(stored_column const& column, datum cell, format_settings const& formats) {
    if (column.layout == column_layout::printed || is_string(column.type.id))
        return bytes_value(PHANTOMDB_TEXT, cell.t);
    thread_local std::string text;
    text.clear();
    append_text(text, column.type, cell, formats);
    return bytes_value(PHANTOMDB_TEXT, text);
}

phantomdb_value typed_value(stored_column const& column, datum cell, format_settings const& formats) {
    switch (column.type.id) {
        case type_id::boolean: return {PHANTOMDB_BOOLEAN, cell.i, 0, nullptr, 0};
        case type_id::int2:
        case type_id::int4:
        case type_id::int8:
        case type_id::oid: return {PHANTOMDB_INTEGER, cell.i, 0, nullptr, 0};
        case type_id::float4:
        case type_id::float8: return {PHANTOMDB_REAL, 0, cell.d, nullptr, 0};
        case type_id::bytea: return bytes_value(PHANTOMDB_BINARY, cell.t);
        default: return text_value(column, cell, formats);
    }
}

template <auto convert>
phantomdb_error* read_cell(phantomdb_result const* result, std::size_t row, std::size_t column,
                           phantomdb_value* value) {
    return catching([&] {
        required(value, "value") = {};
        stored_column const& stored = column_of_cell(result, row, column);
        if (!stored.is_null(row)) *value = convert(stored, stored.at(row), result->formats);
    });
}

}  // namespace

owned_result allocate_result() {
    phantomdb_result* const spare = spare_result.exchange(nullptr);
    return owned_result(spare != nullptr ? spare : new phantomdb_result);
}

void result_releaser::operator()(phantomdb_result const* result) const noexcept {
    bool const is_shared = result->owners.load(std::memory_order_acquire) != 1;
    if (is_shared && result->owners.fetch_sub(1) != 1) return;
    result->owners.store(1, std::memory_order_relaxed);
    delete (is_small(*result) ? spare_result.exchange(const_cast<phantomdb_result*>(result)) : result);
}

}  // namespace phantomdb::c_api

using namespace phantomdb::c_api;

char const* phantomdb_command_tag(phantomdb_result const* result) {
    return result != nullptr ? result->tag.c_str() : nullptr;
}

std::int64_t phantomdb_affected_rows(phantomdb_result const* result) {
    std::int64_t count = -1;
    if (result == nullptr) return count;
    std::string const& tag = result->tag;
    std::from_chars(tag.data() + (tag.rfind(' ') + 1), tag.data() + tag.size(), count);
    return count;
}

int phantomdb_returns_rows(phantomdb_result const* result) { return result != nullptr && result->returns_rows ? 1 : 0; }
std::size_t phantomdb_row_count(phantomdb_result const* result) { return result != nullptr ? result->rows : 0; }

std::size_t phantomdb_column_count(phantomdb_result const* result) {
    return result != nullptr ? result->columns.size() : 0;
}

char const* phantomdb_column_name(phantomdb_result const* result, std::size_t column) {
    stored_column const* const stored = find_column(result, column);
    return stored != nullptr ? stored->name.c_str() : nullptr;
}

std::uint32_t phantomdb_column_type(phantomdb_result const* result, std::size_t column) {
    stored_column const* const stored = find_column(result, column);
    return stored != nullptr ? phantomdb::oid_of(stored->type) : 0;
}

std::int32_t phantomdb_column_modifier(phantomdb_result const* result, std::size_t column) {
    stored_column const* const stored = find_column(result, column);
    return stored != nullptr ? phantomdb::wire_modifier(stored->type) : 0;
}

phantomdb_error* phantomdb_get(phantomdb_result const* result, std::size_t row, std::size_t column,
                               phantomdb_value* value) {
    return read_cell<typed_value>(result, row, column, value);
}

phantomdb_error* phantomdb_get_text(phantomdb_result const* result, std::size_t row, std::size_t column,
                                    phantomdb_value* value) {
    return read_cell<text_value>(result, row, column, value);
}

void phantomdb_result_free(phantomdb_result* result) {
    if (result != nullptr) result_releaser()(result);
}
