/// @file Defines what value/record_forms.hpp declares: order, text, binary form and casts of records.
#pragma once

#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/record.hpp>
#include <phantomdb/value/text_io.hpp>

#include <optional>

namespace phantomdb {

std::strong_ordering compare_records(std::string_view a, std::string_view b) {
    record_value left(a), right(b);
    for (std::size_t i = 0; !left.at_end() || !right.at_end(); ++i) {
        if ((left.at_end() && left.type_oid() == 0) || (right.at_end() && right.type_oid() == 0))
            throw error(errc::datatype_mismatch, "cannot compare record types with different numbers of columns");
        record_field const x = left.next(), y = right.next();
        if (x.cell.null && y.cell.null) continue;
        if (x.cell.null || y.cell.null) return x.cell.null <=> y.cell.null;
        require_similar_fields(x.type, y.type, i);
        if (auto const order = compare(x.type.id, x.cell.value, y.cell.value); order != 0) return order;
    }
    return std::strong_ordering::equal;
}

std::uint64_t hash_of_record(std::string_view record) {
    std::uint64_t hash = 0xbe5466cf34e90c6cu;
    record_value fields(record);
    for (std::uint64_t i = 0; !fields.at_end(); ++i) {
        // A NULL counts for nothing, like a field that an older value lacks.
        if (record_field const field = fields.next(); !field.cell.null)
            hash = hash_of((hash + i) ^ hash_of(field.type.id, field.cell.value));
    }
    return hash;
}

// ---- text ----

namespace {

class record_text_reader {
public:
    explicit record_text_reader(std::string_view text) : text_(text), rest_(text) {}

    void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\n\r\v\f"), rest_.size())); }
    void expect(char wanted, char const* otherwise) {
        if (!rest_.starts_with(wanted)) fail(otherwise);
        rest_.remove_prefix(1);
    }
    void expect_end() {
        skip_spaces();
        if (!rest_.empty()) fail("Junk after right parenthesis.");
    }
    /// Nothing for NULL.
    std::optional<std::string> field() {
        if (at_delimiter()) return std::nullopt;
        std::string characters;
        for (bool quoted = false; quoted || !at_delimiter();) {
            char const c = take();
            if (c == '\\' || (c == '"' && quoted && rest_.starts_with('"'))) characters += take();
            else if (c == '"') quoted = !quoted;
            else characters += c;
        }
        return characters;
    }

private:
    bool at_delimiter() const { return rest_.starts_with(',') || rest_.starts_with(')'); }
    char take() {
        if (rest_.empty()) fail("Unexpected end of input.");
        char const c = rest_.front();
        rest_.remove_prefix(1);
        return c;
    }
    [[noreturn]] void fail(char const* reason) const {
        throw error(errc::invalid_text_representation, "malformed record literal: \"" + std::string(text_) + "\"")
            .with_detail(reason);
    }

    std::string_view text_, rest_;
};

void append_record_field_text(std::string& out, std::string_view text) {
    constexpr std::size_t quoted_size_max = 128 << 20;
    if (!text.empty() && text.find_first_of("\"\\(), \t\n\r\v\f") == text.npos) {
        out += text;
        return;
    }
    if (text.size() > quoted_size_max) throw error(errc::program_limit_exceeded, "the text of a record is too long");
    out += '"';
    for (char const c : text) {
        if (c == '"' || c == '\\') out += c;
        out += c;
    }
    out += '"';
}

}  // namespace

void append_record_text(std::string& out, std::string_view record, format_settings const& settings) {
    record_value fields(record);
    std::size_t const count = fields.type_oid() == 0 ? 0 : fields.describe(settings)->fields.size();
    out += '(';
    for (std::size_t i = 0; i < count || !fields.at_end(); ++i) {
        if (i != 0) out += ',';
        if (record_field const field = fields.next(); !field.cell.null)
            append_record_field_text(out, to_text(field.type, field.cell.value, settings));
    }
    out += ')';
}

std::string_view parse_record_text(sql_type type, std::string_view text, arena& memory,
                                   format_settings const& settings) {
    auto const shape = require_record_type(type, settings);
    record_builder record(*shape);
    record_text_reader reader(text);
    reader.skip_spaces();
    reader.expect('(', "Missing left parenthesis.");
    for (auto const& field : shape->fields) {
        if (&field != shape->fields.data()) reader.expect(',', "Too few columns.");
        auto const characters = reader.field();
        nullable_datum cell;
        if (characters) cell = parse_text(field.type, *characters, memory, settings);
        record.add_checked(field, cell, settings);
    }
    reader.expect(')', "Too many columns.");
    reader.expect_end();
    return memory.copy(record.bytes());
}

// ---- binary: the number of fields, then the object id of its type, the size and the bytes of each ----

void append_record_binary(std::string& out, std::string_view record, format_settings const& settings) {
    record_value fields(record);
    auto const shape = fields.describe(settings);
    detail::append_big_endian(out, static_cast<std::uint32_t>(shape->fields.size()));
    for (auto const& declared : shape->fields) {
        record_field const field = fields.next();
        std::string bytes;
        if (!field.cell.null) append_binary(bytes, field.type, field.cell.value, settings);
        detail::append_big_endian(out, declared.domain != 0 ? declared.domain : oid_of(declared.type));
        detail::append_big_endian(out, static_cast<std::uint32_t>(field.cell.null ? UINT32_MAX : bytes.size()));
        out += bytes;
    }
}

std::string_view parse_record_binary(sql_type type, std::string_view bytes, arena& memory,
                                     format_settings const& settings) {
    auto const shape = require_record_type(type, settings);
    auto const take_word = [&] { return detail::take_big_endian<std::uint32_t>(bytes); };
    if (auto const count = take_word(); count != shape->fields.size()) {
        throw error(errc::datatype_mismatch, "wrong number of columns: " + std::to_string(count) + ", expected " +
                                                 std::to_string(shape->fields.size()));
    }
    record_builder record(*shape);
    for (auto const& field : shape->fields) {
        // Only built-in types have the same ids in the database that the bytes may come from.
        auto const sent = take_word(), expected = oid_of(field.type);
        if (sent != expected && type_by_oid(sent).found && type_by_oid(expected).found) {
            throw error(errc::datatype_mismatch, "binary data has type " + std::to_string(sent) +
                                                     " instead of expected " + std::to_string(expected) +
                                                     " in record column \"" + field.name + "\"");
        }
        nullable_datum cell;
        if (auto const size = take_word(); size != UINT32_MAX) {
            if (size > bytes.size()) detail::throw_bad_binary("insufficient data left in message");
            cell = parse_binary(field.type, bytes.substr(0, size), memory, settings);
            bytes.remove_prefix(size);
        }
        record.add_checked(field, cell, settings);
    }
    if (!bytes.empty()) detail::throw_bad_binary();
    return memory.copy(record.bytes());
}

// ---- casts ----

std::string_view cast_records(std::string_view bytes, sql_type from, sql_type to, arena& memory,
                              format_settings const& settings, cast_context context) {
    if (to.modifier < 0 || to == from) return bytes;
    if (is_array(to.id)) return cast_array(bytes, from, to, memory, settings, context);
    record_value fields(bytes);
    auto const shape = require_record_type(to, settings);
    auto const refusal = [&](std::string reason) {
        std::string message = "cannot cast type record to ";
        settings.names->append(message, type_id::regtype, shape->id);
        return error(errc::cannot_coerce, message).with_detail(std::move(reason));
    };
    record_builder record(*shape);
    for (auto const& declared : shape->fields) {
        if (fields.at_end() && fields.type_oid() == 0) throw refusal("Input has too few columns.");
        record_field field = fields.next();
        if (!field.cell.null) {
            if (field.type.id == declared.type.id && !holds_records(field.type.id) &&
                oid_of(field.type) != oid_of(declared.type))
                throw refusal("Column \"" + declared.name + "\" is of another type.");
            field.cell = cast(field.cell.value, field.type, declared.type, memory, settings, context);
        }
        record.add_checked(declared, field.cell, settings);
    }
    if (!fields.at_end()) throw refusal("Input has too many columns.");
    return memory.copy(record.bytes());
}

}  // namespace phantomdb
