/// @file Defines the parts of the messages that the client exchanges: statements, values and fields. Private to the client.
#pragma once

#include <phantomdb/codec/message_reader.hpp>
#include <phantomdb/value/binary_io.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::client {

using codec::message_reader;

inline constexpr std::size_t largest_message_bytes = (std::size_t{1} << 30) - 1024;

inline void append_int16(std::string& out, std::size_t number) {
    detail::append_big_endian(out, static_cast<std::uint16_t>(number));
}
inline void append_int32(std::string& out, std::size_t number) {
    detail::append_big_endian(out, static_cast<std::uint32_t>(number));
}
inline void append_string(std::string& out, std::string_view text) { out += text, out += '\0'; }

/// Appends what `write` appends behind its length, to which `extra` is added. Throws `program_limit_exceeded`.
template <class Write>
void append_sized(std::string& out, std::size_t extra, Write const& write) {
    std::size_t const start = out.size();
    out.append(4, '\0');
    write();
    std::size_t const size = out.size() - start - 4 + extra;
    if (size > largest_message_bytes)
        throw error(errc::program_limit_exceeded, "the values of one statement exceed 1 GB");
    for (std::size_t i = 0; i < 4; ++i) out[start + i] = static_cast<char>(size >> (24 - 8 * i));
}

/// A field is a length and bytes, or the length -1 for null. Parameters, rows, arrays and records all consist of fields.
inline void append_field(std::string& out, std::string_view bytes) {
    append_sized(out, 0, [&] { out += bytes; });
}
inline void append_field(std::string& out, type_id type, nullable_datum cell) {
    if (cell.null) append_int32(out, UINT32_MAX);
    else append_sized(out, 0, [&] { append_binary(out, {type, -1}, cell.value); });
}
inline std::optional<std::string_view> take_field(message_reader& in) {
    std::int32_t const size = in.int32();
    if (size == -1) return std::nullopt;
    return in.bytes(static_cast<std::size_t>(size));
}

/// SQL text with the types of its parameters. Without types, the server infers them.
struct statement {
    statement() = default;
    explicit statement(std::string_view text, std::vector<type_id> const& types = {}) {
        check_utf8(text);
        append_string(definition, text);
        append_int16(definition, types.size());
        for (type_id const type : types) append_int32(definition, facts(type).oid);
    }

    std::string definition;  ///< It is the end of a Parse message, and the key of the statement in a cache.
};

/// The parameters of one execution.
struct bound_values {
    std::size_t count = 0;
    std::string fields;
    /// These have two bytes for each parameter and each result column. If one is empty, its values are all binary.
    std::string formats, result_formats;

    void add(type_id type, nullable_datum cell) { ++count, append_field(fields, type, cell); }
    void add_field(std::string_view field) { ++count, fields += field; }
    /// Adds an array of `size` elements, which are given as fields.
    void add_array(type_id element, std::size_t size, std::string_view elements) {
        ++count;
        append_sized(fields, 0, [&] {
            append_int32(fields, size == 0 ? 0 : 1);  // dimensions
            append_int32(fields, 1);                  // There may be nulls.
            append_int32(fields, facts(element).oid);
            if (size > 0) append_int32(fields, size), append_int32(fields, 1);
            fields += elements;
        });
    }
};

/// What a server reports of a prepared statement. A type that is not built in is `unknown`.
struct description {
    struct column {
        std::string name;
        type_id type = type_id::unknown;
    };
    std::vector<type_id> parameters;
    std::vector<column> columns;
};

inline type_id take_type(message_reader& in) { return type_by_oid(static_cast<std::uint32_t>(in.int32())).id; }

}  // namespace phantomdb::client
