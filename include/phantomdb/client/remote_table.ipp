/// @file Writes the statements that find, insert, update, save and erase objects on a server.
#pragma once

#include <phantomdb/client/remote_table.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/validity.hpp>

namespace phantomdb::client {

namespace {

/// An array cannot hold arrays of different lengths, so a member that is an array is sent as text.
type_id sent_type(member_shape const& member) { return is_array(member.type.id) ? type_id::text : member.type.id; }

void append_member(std::string& out, member_shape const& member, nullable_datum cell) {
    type_id const type = member.type.id;
    if (!cell.null && can_be_invalid(type) && type != type_id::jsonb) require_valid(type, cell.value);
    if (!cell.null && is_array(type)) append_field(out, to_text(member.type, cell.value));
    else append_field(out, type, cell);
}

std::shared_ptr<schema::table_descriptor const> descriptor_of(table_shape const& shape) {
    auto table = std::make_shared<schema::table_descriptor>();
    for (member_shape const& member : shape.record->members) table->columns.emplace_back().type = member.type;
    return table;
}

std::string parameter(std::size_t ordinal) { return "$" + std::to_string(ordinal + 1); }

statement over_objects(std::string const& text, object_columns const& objects) {
    std::vector<type_id> types;
    objects.append_types(types);
    return statement(text, types);
}

}  // namespace

void object_columns::add(array_view<nullable_datum> row) {
    for (std::size_t i = 0; i < row.size(); ++i) append_member(fields_[i], shape_.record->members[i], row[i]);
    ++size_;
    for (generated_shape const& generated : shape_.generated) {
        auto const member = static_cast<std::size_t>(generated.column);
        datum const given = row[member].value;
        if (shape_.record->members[member].type.id == type_id::uuid ? given.u == uuid{} : given.i == 0) ++defaults_;
    }
}

void object_columns::append_types(std::vector<type_id>& types) const {
    for (member_shape const& member : shape_.record->members)
        types.push_back(size_ == 1 ? sent_type(member) : array_of(sent_type(member)));
}

void object_columns::append_values(bound_values& values) const {
    for (std::size_t i = 0; i < fields_.size(); ++i) {
        if (size_ == 1) values.add_field(fields_[i]);
        else values.add_array(sent_type(shape_.record->members[i]), size_, fields_[i]);
    }
}

remote_table::remote_table(table_shape const& table, stored_table const& stored)
    : shape(table), layout(descriptor_of(table)), name_(stored.qualified_name) {
    std::vector<type_id> types, key_types;
    for (member_shape const& member : shape.record->members) {
        schema::column_descriptor const& known = *stored.column(shape.column_name(columns_.size()));
        column entry{identifier(known.name), {}, {}, known.default_expression, known.generated};
        if (known.type.id == type_id::enumeration) entry.enum_type = stored.enum_types.at(known.name);
        if (!entry.enum_type.empty()) entry.cast = "::" + entry.enum_type;
        if (is_array(member.type.id)) entry.cast = "::" + std::string(facts(member.type.id).name);
        columns_.push_back(std::move(entry));
        types.push_back(sent_type(member));
    }
    if (!shape.has_primary_key()) return;
    for (std::int16_t const member : shape.keys[0].columns)
        key_types.push_back(types[static_cast<std::size_t>(member)]);
    find =
        statement("select " + selection(identifier(table.name)) + " from " + name_ + key_condition(false), key_types);
    erase = statement("delete from " + name_ + key_condition(false), key_types);
    update = statement("update " + name_ + assignments({}, false) + key_condition(true), types);
}

std::string remote_table::selection(std::string const& source, bool is_from_json) const {
    std::string list;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        member_shape const& member = shape.record->members[i];
        std::string const value = source + "." + columns_[i].name + (columns_[i].enum_type.empty() ? "" : "::text");
        bool const may_be_json_null = is_from_json && member.not_null && member.type.id == type_id::jsonb;
        append_item(list, may_be_json_null ? "coalesce(" + value + ", 'null')" : value);
    }
    return list;
}

std::string remote_table::key_condition(bool of_object) const {
    std::string condition;
    for (std::size_t i = 0; i < shape.keys[0].columns.size(); ++i) {
        auto const member = static_cast<std::size_t>(shape.keys[0].columns[i]);
        append_item(condition,
                    columns_[member].name + " = " + parameter(of_object ? member : i) + columns_[member].cast, " and ");
    }
    return " where " + condition;
}

/// The key keeps its value, so it is set only if there is nothing else.
std::string remote_table::assignments(array_view<std::int16_t> members, bool of_conflict) const {
    std::string list;
    auto const assign = [&](std::size_t member) {
        column const& entry = columns_[member];
        append_item(list,
                    entry.name + " = " + (of_conflict ? "excluded." + entry.name : parameter(member) + entry.cast));
    };
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        auto const is_among = [&](array_view<std::int16_t> set) {
            return std::ranges::count(set, static_cast<std::int16_t>(i)) > 0;
        };
        bool const is_fixed = columns_[i].generated == schema::generation::always_stored ||
                              columns_[i].generated == schema::generation::always_as_identity;
        if (!is_fixed && !is_among(shape.keys[0].columns) && (members.empty() || is_among(members))) assign(i);
    }
    if (list.empty()) assign(static_cast<std::size_t>(shape.keys[0].columns[0]));
    return " set " + list;
}

std::string remote_table::returning() const {
    return " returning " +
           (shape.generated.empty() ? "1" : columns_[static_cast<std::size_t>(shape.generated[0].column)].name);
}

std::string remote_table::inserted_objects(object_columns const& objects, std::size_t earlier) const {
    std::string names, values, arrays, aliases;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        column const& entry = columns_[i];
        append_item(arrays, parameter(earlier + i));
        append_item(aliases, entry.name);
        bool const has_defaults = objects.defaults() > 0 && static_cast<std::size_t>(shape.generated[0].column) == i;
        if (entry.generated == schema::generation::always_stored) continue;
        if (has_defaults && objects.defaults() == objects.size() && columns_.size() > 1) continue;
        append_item(names, entry.name);
        append_item(values, (has_defaults ? "coalesce(nullif(" : "") +
                                (objects.size() == 1 ? parameter(earlier + i) : entry.name) + entry.cast);
        if (!has_defaults) continue;
        values += shape.record->members[i].type.id == type_id::uuid ? ", '" + std::string(32, '0') + "'), " : ", 0), ";
        values += (entry.default_expression.empty() ? "null" : entry.default_expression) + ")";
    }
    return "(" + names + ") overriding system value select " + values +
           (objects.size() == 1 ? "" : " from unnest(" + arrays + ") as objects (" + aliases + ")");
}

statement remote_table::insert(object_columns const& objects) const {
    return over_objects(
        "insert into " + name_ + " " + inserted_objects(objects, 0) + (shape.generated.empty() ? "" : returning()),
        objects);
}

/// A plain upsert would check the proposed row, and fire its insert triggers, even if the key exists. The conflict
/// clause is for a row that another transaction inserts meanwhile.
statement remote_table::save(object_columns const& object, array_view<std::int16_t> members) const {
    bool const draws_key =
        object.defaults() > 0 && std::ranges::count(shape.keys[0].columns, shape.generated[0].column) > 0;
    std::string const conflict = draws_key ? ""
                                           : " on conflict (" + column_list(shape, shape.keys[0].columns) +
                                                 ") do update" + assignments(members, true);
    return over_objects("with updated as (update " + name_ + assignments(members, false) + key_condition(true) +
                            " returning 1), inserted as (insert into " + name_ + " " + inserted_objects(object, 0) +
                            " where not exists (select from updated)" + conflict + returning() +
                            ") select (table inserted)",
                        object);
}

bool remote_table::bind_key(array_view<nullable_datum> key, bound_values& values) const {
    try {
        for (; values.count < key.size(); ++values.count)
            append_member(values.fields,
                          shape.record->members[static_cast<std::size_t>(shape.keys[0].columns[values.count])],
                          key[values.count]);
        return true;
    } catch (error const&) {
        return false;
    }
}

std::string remote_table::take_row(array_view<description::column> described, message_reader& fields) const {
    if (described.size() < columns_.size()) throw error(errc::protocol_violation, "the server sent too few columns");
    std::vector<datum> values(columns_.size());
    std::vector<std::uint8_t> nulls(columns_.size());
    arena memory;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        member_shape const& member = shape.record->members[i];
        nullable_datum const cell =
            decode_field(take_field(fields), described[i].type, member.type.id, !member.not_null, member.name, memory);
        values[i] = cell.value;
        nulls[i] = cell.null;
    }
    std::string row;
    layout.rows.encode(row, values.data(), nulls.data());
    return row;
}

nullable_datum decode_field(std::optional<std::string_view> field, type_id sent, type_id wanted, bool nullable,
                            std::string_view name, arena& memory) {
    if (!field && nullable) return {};
    // Within a record, a domain has its own type id.
    if (field && (sent == wanted || sent == type_id::unknown || (is_string(sent) && is_string(wanted))))
        return parse_binary({wanted, -1}, *field, memory);
    if (field &&
        ((is_integer(sent) && is_integer(wanted)) || (is_string(element_of(sent)) && is_string(element_of(wanted)))))
        return cast(parse_binary({sent, -1}, *field, memory), {sent, -1}, {wanted, -1}, memory, format_settings{},
                    cast_context{});
    throw error(errc::datatype_mismatch, "the server sent " + std::string(field ? facts(sent).name : "null") +
                                             " for \"" + std::string(name) + "\", and the program expects " +
                                             std::string(facts(wanted).name))
        .with_hint("The table may have changed since the database was opened.");
}

}  // namespace phantomdb::client
