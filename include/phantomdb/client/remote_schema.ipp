/// @file Turns constant queries into statements, and a server's rows into cells.
#pragma once

#include <phantomdb/client/remote_schema.hpp>
#include <phantomdb/database/row_draft.hpp>
#include <phantomdb/query/to_sql.hpp>

namespace phantomdb::client {

namespace {

std::size_t width_of(query_shape const& query) {
    return query.result == query::none ? 0 : query.lowered.columns_of(query.result).size();
}

}  // namespace

remote_schema::remote_schema(stored_schema const& stored, array_view<table_shape const*> shapes) : name_(stored.name) {
    for (table_shape const* shape : shapes) tables_.try_emplace(shape, *shape, stored.of(*shape));
}

remote_schema::query_statement const& remote_schema::statement_of(query_shape const& query,
                                                                  object_columns const* objects) const {
    std::pair key(&query, objects == nullptr
                              ? ""
                              : of(*query.terms[0].table).inserted_objects(*objects, query.lowered.parameters.size()));
    std::lock_guard const hold(mutex_);
    auto known = statements_.find(key);
    if (known == statements_.end()) known = statements_.emplace(key, write(query, objects, key.second)).first;
    return known->second;
}

remote_schema::query_statement remote_schema::write(query_shape const& query, object_columns const* objects,
                                                    std::string_view inserted) const {
    auto const enum_type = [&](table_shape const& table, std::size_t member) {
        return tables_.contains(&table) ? of(table).enum_type(member) : std::string_view();
    };
    for (std::size_t i = 0; i < query.tables.size() && !query.text_uses.empty(); ++i) {
        table_shape const& table = *query.tables[i];
        for (std::size_t member = 0; member < table.record->members.size(); ++member) {
            if ((query.text_uses[i].ordered & query::text_uses::bit_of(member)) == 0 ||
                enum_type(table, member).empty())
                continue;
            throw error(errc::feature_not_supported, "a constant query cannot follow the order of enum column " +
                                                         identifier(table.column_name(member)));
        }
    }
    query_statement written;
    std::string text = query::sql_text(query.terms, query.lowered, {enum_type, inserted, name_});
    for (query::relation const& change : query.lowered.relations) {
        if (change.kind != query::relation_kind::insert && change.kind != query::relation_kind::update) continue;
        table_shape const& table = *query.tables[change.table];
        std::string_view const source = change.kind == query::relation_kind::update && !query.terms[0].text.empty()
                                            ? query.terms[0].text
                                            : table.name;
        for (std::size_t i = 0; i < table.record->members.size(); ++i) {
            if (table.record->members[i].unsigned_bits == 0) continue;
            text += width_of(query) == 0 && written.unsigned_members.empty() ? " returning " : ", ";
            text += identifier(source) + "." + identifier(table.column_name(i));
            written.unsigned_members.push_back(&table.record->members[i]);
        }
    }
    std::vector<type_id> types;
    for (query::parameter const& argument : query.lowered.parameters)
        types.push_back(argument.list ? array_of(argument.type.id) : argument.type.id);
    if (objects != nullptr) objects->append_types(types);
    written.sql = statement(text, types);
    return written;
}

query_call::query_call(remote_schema const& schema, remote_query const& query)
    : query_(query), width_(width_of(query.shape)) {
    for (std::size_t i = 0; i < query.values.size(); ++i) {
        type_id const type = query.shape.lowered.parameters[i].type.id;
        if (!query.shape.lowered.parameters[i].list) {
            values_.add(type, query.values[i]);
            continue;
        }
        query::value_list const& list = query.lists[i];
        std::string elements;
        for (datum const& value : list.values()) append_field(elements, type, value);
        if (list.has_null()) append_field(elements, type, {});
        values_.add_array(type, list.values().size() + (list.has_null() ? 1 : 0), elements);
    }
    std::optional<object_columns> objects;
    if (query.objects.read != nullptr) {
        objects.emplace(*query.shape.terms[0].table);
        query.objects([&](array_view<nullable_datum> row) { objects->add(row); });
        objects->append_values(values_);
    }
    statement_ = &schema.statement_of(query.shape, objects ? &*objects : nullptr);
}

/// No row is delivered before the last one has arrived, so a read can start again after a lost connection.
void query_call::collect(server_connection& connection) {
    std::string rows;
    description described;
    connection.queue(sql(), values_);
    connection.sync([&](description const& row, std::string_view fields) {
        if (rows.empty()) described.columns = row.columns;
        append_field(rows, fields);
    });
    for (message_reader in(rows); in.left() > 0;) deliver(described, *take_field(in));
    for (std::size_t count = width_ == 0 && rows.empty() ? connection.changed_rows() : 0; count > 0; --count)
        query_.sink(nullptr);
}

bool query_call::deliver(description const& described, std::string_view fields) {
    if (described.columns.size() != width_ + statement_->unsigned_members.size())
        throw error(errc::protocol_violation, "the server sent a row of the wrong width");
    memory_.reset();
    nested_.clear();
    cells_.clear();
    message_reader in(fields);
    auto column = described.columns.begin();
    while (cells_.size() < width_)
        cells_.push_back(decode(query_.shape.result, cells_.size(), (column++)->type, take_field(in)));
    for (member_shape const* member : statement_->unsigned_members) {
        nullable_datum const cell =
            decode_field(take_field(in), (column++)->type, member->type.id, true, member->name, memory_);
        if (!cell.null) detail::row_draft::require_unsigned(*member, cell.value);
    }
    return query_.sink(cells_.data());
}

/// `one` arrives as a record, and `many` as an array of records.
remote_cell query_call::decode(query::node source, std::size_t column, type_id sent,
                               std::optional<std::string_view> field) {
    query::query_view const& q = query_.shape.lowered;
    query::node const nested = query::nested_result_at(q, source, column);
    if (query::column const& wanted = q.columns_of(source)[column]; nested == query::none)
        return {decode_field(field, sent, wanted.type.id, wanted.nullable, q.name(wanted.name), memory_), {}};
    if (!field) return {};
    query::node const inner = query::result_source(q, q.expressions[nested].relation);
    std::vector<remote_cell> cells;
    if (q.expressions[nested].column == query::nested_rows) {
        message_reader in(*field);
        in.bytes(in.int32() == 0 ? 8 : 16);  // flags, the element type, and the bounds of a dimension
        while (in.left() > 0) decode_record(inner, take_field(in).value_or(""), cells);
    } else {
        decode_record(inner, *field, cells);
    }
    return {{}, nested_.emplace_back(std::move(cells))};
}

void query_call::decode_record(query::node source, std::string_view record, std::vector<remote_cell>& cells) {
    message_reader in(record);
    in.int32();  // the number of fields
    for (std::size_t i = 0; i < query_.shape.lowered.columns_of(source).size(); ++i) {
        type_id const sent = take_type(in);
        cells.push_back(decode(source, i, sent, take_field(in)));
    }
    in.end();
}

}  // namespace phantomdb::client
