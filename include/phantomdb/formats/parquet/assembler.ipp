#pragma once

#include <phantomdb/formats/parquet/assembler.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cmath>

namespace phantomdb::formats::parquet {
namespace {

[[noreturn]] void throw_inconsistent_levels() { throw_damaged("the levels of a nested column are inconsistent"); }

/// Returns the text that `to_jsonb` would put into a string in the time zone UTC.
std::string nested_value_text(sql_type type, datum value) {
    std::string text = to_text(type, value);
    if ((type.id != type_id::timestamp && type.id != type_id::timestamptz) || !is_finite_timestamp(value.i))
        return text;
    text[text.find(' ')] = 'T';
    if (type.id == type_id::timestamptz) text.insert(text.find('+') + 3, ":00");
    return text;
}

}  // namespace

/// A few bytes of a file can stand for billions of elements, or repeat a long value of a dictionary as often.
void value_assembler::charge(std::size_t bytes) {
    row_bytes_ += sizeof(datum) + bytes;
    if (row_bytes_ > max_nested_row_bytes) throw_past_limit("a row whose nested values exceed 256 MB");
}

/// Consumes the single entry that each leaf has for a field that is NULL or empty.
void value_assembler::skip_entries(schema_field const& field, unsigned level) {
    unsigned const definition = readers_[field.first_leaf]->definition_level();
    for (auto const& reader : readers_.subspan(field.first_leaf, field.end_leaf - field.first_leaf)) {
        if (reader->repetition_level() != level || reader->definition_level() != definition)
            throw_inconsistent_levels();
        nullable_datum ignored;
        reader->take(ignored);
        charge(0);
    }
}

bool value_assembler::skip_if_null(schema_field const& field, unsigned level) {
    unsigned const definition = readers_[field.first_leaf]->definition_level();
    if (definition >= field.definition) return false;
    if (!field.is_optional || definition + 1 != field.definition) throw_inconsistent_levels();
    skip_entries(field, level);
    return true;
}

nullable_datum value_assembler::take_leaf(schema_field const& leaf, unsigned level) {
    nullable_datum entry;
    if (skip_if_null(leaf, level)) return entry;
    column_reader& reader = *readers_[leaf.first_leaf];
    if (reader.repetition_level() != level) throw_inconsistent_levels();
    reader.take(entry);
    physical const storage = physical_of(reader.type().id);
    if (storage == physical::text) charge(entry.value.t.size());
    else charge(storage == physical::numeric && entry.value.n.is_long() ? entry.value.n.digit_count() : 0);
    return entry;
}

/// `visit` receives the repetition level of each element, and must consume the element.
template <class Visit>
void value_assembler::for_each_element(schema_field const& collection, unsigned level, Visit visit) {
    column_reader& first = *readers_[collection.first_leaf];
    if (first.definition_level() == collection.definition) return skip_entries(collection, level);
    visit(level);
    while (!first.at_end() && first.repetition_level() == collection.repetition_level)
        visit(collection.repetition_level);
}

void value_assembler::add_scalar(document_builder& out, sql_type type, datum value) {
    switch (type.id) {
        case type_id::boolean: return out.boolean(value.i != 0);
        case type_id::int2:
        case type_id::int4:
        case type_id::int8: return out.number(value.i);
        case type_id::numeric: return out.number(value.n);
        case type_id::text: return out.string(value.t);
        case type_id::jsonb: has_embedded_json_ = true; return out.value(document_view(value.t));
        default: break;
    }
    std::string const text = nested_value_text(type, value);
    if (physical_of(type.id) == physical::floating && std::isfinite(value.d)) out.number(std::string_view(text));
    else out.string(text);
}

/// Returns a key as text. A key that is itself nested becomes JSON text.
std::string value_assembler::take_key(schema_field const& key, unsigned level) {
    if (skip_if_null(key, level)) raise(errc::null_value_not_allowed, "a map has a key that is NULL");
    if (key.kind == field_kind::leaf)
        return nested_value_text(readers_[key.first_leaf]->type(), take_leaf(key, level).value);
    document_builder nested;
    add_present_group(nested, key, level);
    std::string text = to_text(document_view(nested.take()));
    charge(text.size());  // Each level of keys within keys doubles the backslashes.
    return text;
}

void value_assembler::add_field(document_builder& out, schema_field const& field, unsigned level) {
    if (field.kind == field_kind::leaf) {
        nullable_datum const entry = take_leaf(field, level);
        if (entry.null) out.null();
        else add_scalar(out, readers_[field.first_leaf]->type(), entry.value);
    } else if (skip_if_null(field, level)) {
        out.null();
    } else {
        add_present_group(out, field, level);
    }
}

void value_assembler::add_present_group(document_builder& out, schema_field const& group, unsigned level) {
    charge(0);
    if (group.kind == field_kind::list) {
        out.begin_array();
        for_each_element(group, level, [&](unsigned next) { add_field(out, group.children.front(), next); });
        return out.end_array();
    }
    out.begin_object();
    if (group.kind == field_kind::map) {
        for_each_element(group, level, [&](unsigned next) {
            out.key(take_key(group.children.front(), next));
            if (group.children.size() == 2) add_field(out, group.children.back(), next);
            else out.null();
        });
    } else {
        for (schema_field const& child : group.children) {
            charge(child.name.size());
            out.key(child.name);
            add_field(out, child, level);
        }
    }
    out.end_object();
}

nullable_datum value_assembler::assemble(schema_field const& column, std::string& storage) {
    if (skip_if_null(column, 0)) return {};
    if (column.is_sql_array()) {
        array_builder elements(readers_[column.first_leaf]->type().id);
        for_each_element(column, 0, [&](unsigned next) { elements.add(take_leaf(column.children.front(), next)); });
        storage = elements.take();
    } else {
        has_embedded_json_ = false;
        add_present_group(document_, column, 0);
        storage = document_.take();
        if (has_embedded_json_ && !is_valid_document(storage)) throw_past_limit("JSON that is nested too deeply");
    }
    return datum{std::string_view(storage)};
}

}  // namespace phantomdb::formats::parquet
