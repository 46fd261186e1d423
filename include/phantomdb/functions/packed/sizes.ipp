/// @file Defines `pg_size_bytes` and the functions about the storage of one value.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/exact.hpp>

namespace phantomdb::packed {

namespace {

std::int64_t parse_byte_size(std::string_view written, arena& memory) {
    auto const invalid = [&] { return error(errc::invalid_parameter_value, "invalid size: " + in_quotes(written)); };
    auto const skip_sign = [](std::string_view& text) { return take(text, "-") || take(text, "+"); };
    auto const skip_digits = [](std::string_view& text) {
        std::size_t const count = std::min(text.find_first_not_of("0123456789"), text.size());
        text.remove_prefix(count);
        return count;
    };
    std::string_view rest = written;
    skip_spaces(rest);
    std::string_view const start = rest;
    skip_sign(rest);
    std::size_t digits = skip_digits(rest);
    if (take(rest, ".")) digits += skip_digits(rest);
    if (digits == 0) throw invalid();
    if (std::string_view exponent = rest; take(exponent, "e") || take(exponent, "E")) {
        skip_sign(exponent);
        if (skip_digits(exponent) > 0) rest = exponent;
    }
    numeric amount = exact::parse(start.substr(0, start.size() - rest.size()), memory);
    skip_spaces(rest);
    while (!rest.empty() && is_space(rest.back())) rest.remove_suffix(1);
    for (std::string_view const unit : {"bytes", "kb", "mb", "gb", "tb", "pb"}) {
        if (rest.empty() || std::ranges::equal(rest, unit, {}, [](char c) { return detail::to_lower(c); }))
            return to_integer(amount);
        amount = exact::multiply(amount, 1024, memory);
    }
    throw invalid()
        .with_detail("Invalid size unit: " + in_quotes(rest) + ".")
        .with_hint(R"(Valid units are "bytes", "kB", "MB", "GB", "TB", and "PB".)");
}

/// A value of variable size counts with a length of four bytes.
std::int64_t stored_value_size(call in) {
    type_id const type = in.arguments.type(0).id;
    if (facts(type).size > 0) return facts(type).size;
    if (physical_of(type) == physical::text) return 4 + std::ssize(in.bytes(0));
    std::string digits;
    append_binary(digits, {type}, in[0]);
    return std::ssize(digits) - 2;  // The binary form of a numeric also counts its digits.
}

}  // namespace

void add_sizes(registry& all) {
    all.add("pg_size_bytes", {type_id::text}, type_id::int8,
            [](call in) { return parse_byte_size(in.bytes(0), in.context.memory); });
    all.add<registry::stable>("pg_column_size", {any_type}, type_id::int4,
                              [](call in) { return stored_value_size(in); });
    // The storage engines compress blocks, and never a single value.
    all.add<registry::stable>("pg_column_compression", {any_type}, type_id::text,
                              [](call) { return nullable_datum(); });
}

}  // namespace phantomdb::packed
