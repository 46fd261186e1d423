#include "parameters.hpp"

#include "boundary.hpp"

#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/text_io.hpp>

#include <utility>

namespace phantomdb::c_api {
namespace {

bool holds_integer(type_id type, std::int64_t number) {
    return type == type_id::int8 || (type == type_id::int4 && std::in_range<std::int32_t>(number)) ||
           (type == type_id::int2 && std::in_range<std::int16_t>(number));
}

std::string_view bytes_of(phantomdb_parameter const& parameter) {
    if (parameter.size == 0) return "";
    return {&required(parameter.bytes, "the pointer to a parameter's bytes"), parameter.size};
}

}  // namespace

sql_type parameter_type(std::uint32_t oid, format_settings const& formats) {
    if (oid == 0) return {};
    if (auto const [is_built_in, id] = type_by_oid(oid); is_built_in) return {id};
    if (sql_type const type = formats.names->find_type(oid); type.id != type_id::unknown) return type;
    throw error(errc::feature_not_supported, "parameters of type OID " + std::to_string(oid) + " are not supported");
}

value parameter_value(phantomdb_parameter const& parameter, std::size_t index, sql_type type,
                      format_settings const& formats) {
    if (type.id == type_id::unknown) type.id = type_id::text;
    arena memory;
    bool is_valid_text = false;
    // A number for another type goes through its text, so that it is converted exactly or rejected.
    auto const from_text = [&](std::string_view text) {
        check_utf8(text);
        is_valid_text = true;
        return value(type, parse_text(type, text, memory, formats));
    };
    try {
        switch (parameter.form) {
            case PHANTOMDB_NULL: return value(type);
            case PHANTOMDB_INTEGER:
                if (holds_integer(type.id, parameter.integer)) return {type, datum(parameter.integer)};
                return from_text(std::to_string(parameter.integer));
            case PHANTOMDB_REAL:
                if (type.id == type_id::float8) return {type, datum(parameter.real)};
                return from_text(to_text({type_id::float8}, parameter.real));
            case PHANTOMDB_BOOLEAN: return from_text(parameter.integer != 0 ? "true" : "false");
            case PHANTOMDB_TEXT: return from_text(bytes_of(parameter));
            case PHANTOMDB_BINARY: return {type, parse_binary(type, bytes_of(parameter), memory, formats)};
            default: throw error(errc::invalid_parameter_value, "unknown form " + std::to_string(parameter.form));
        }
    } catch (error& failure) {
        // These are the server's words, so that a binding can report the same error for both.
        std::string const number = std::to_string(index + 1);
        if (failure.code == errc::invalid_binary_representation) failure.message += " in bind parameter " + number;
        failure.context = "unnamed portal parameter $" + number + (is_valid_text ? " = '...'" : "");
        throw;
    }
}

}  // namespace phantomdb::c_api
