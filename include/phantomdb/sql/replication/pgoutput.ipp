/// @file Encodes the messages of pgoutput.
#pragma once

#include <phantomdb/catalog/array_type_names.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/replication/pgoutput.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/recoding.hpp>
#include <phantomdb/value/record.hpp>
#include <phantomdb/value/wire_modifier.hpp>

#include <algorithm>

namespace phantomdb::sql::replication {

namespace {

template <class... Integer>
void append_integers(std::string& out, Integer... values) {
    (phantomdb::detail::append_big_endian(out, static_cast<std::make_unsigned_t<Integer>>(values)), ...);
}

/// Feeds store no transaction IDs. This number is the same on every node, and avoids the three reserved ones.
std::uint32_t xid_of_commit(logical_lsn lsn) { return static_cast<std::uint32_t>(3 + lsn % (UINT32_MAX - 2)); }

std::int64_t timestamp_of_commit(logical_lsn lsn) { return static_cast<std::int64_t>(lsn) + unix_epoch_microseconds; }

}  // namespace

pgoutput_encoder::pgoutput_encoder(session_core& session, bool is_binary)
    : session_(session),
      is_binary_(is_binary),
      formats_(session.settings.active().formats),
      encoding_(session.settings.active().client_encoding.conversion) {
    formats_.names = this;
}

void pgoutput_encoder::set_history(schema_history const& history) {
    history_ = &history;
    record_types_.clear();
    // A stream can outlive any number of tables. A dropped one is described again if it still has changes.
    std::erase_if(relations_, [&](auto const& entry) { return !history.catalog().table(entry.first); });
}

void pgoutput_encoder::emit_data(std::string data) {
    messages_.push_back({position_.time, xid_of_commit(position_.time), std::move(data)});
    ++count_;
}

void pgoutput_encoder::begin(exec::feed_position position, std::optional<commit_origin> const& origin) {
    position_ = position;
    is_in_transaction_ = true;
    commit_timestamp_ = origin && origin->remote_time != 0 ? origin->remote_time : timestamp_of_commit(position.time);
    std::string data = "B";
    append_integers(data, position.time, commit_timestamp_, xid_of_commit(position.time));
    emit_data(std::move(data));
    if (!origin) return;
    std::string source = "O";
    append_integers(source, origin->remote_lsn);
    append_name(source, origin->name);
    emit_data(std::move(source));
}

void pgoutput_encoder::add(exec::feed_position position, emitted_message const& message) {
    position_ = position;
    flush_truncations();
    logical_lsn const lsn = message.is_transactional() ? message.lsn : position.time + 1;
    std::string data = "M";
    append_integers(data, std::uint8_t{message.is_transactional()}, lsn);
    append_name(data, message.prefix);
    append_integers(data, static_cast<std::uint32_t>(message.content.size()));
    emit_data(std::move(data) + message.content);
    if (message.is_transactional()) return;
    messages_.back().lsn = lsn;
    messages_.back().xid = 0;
}

void pgoutput_encoder::add(std::shared_ptr<schema::table_descriptor const> const& table,
                           std::shared_ptr<schema::table_descriptor const> const& published,
                           exec::feed_entry const& change) {
    position_ = change.position;
    bool const is_truncation = change.kind == exec::change_kind::truncate;
    if (!is_truncation || change.truncate_options != truncate_options_ || std::ranges::count(truncated_, table->id) > 0)
        flush_truncations();
    truncate_options_ = change.truncate_options;
    relation const& target = describe(published);
    schema::table_layout const& source = *describe(table).layout;
    // A subscriber can truncate tables that reference each other only if one message names them all.
    if (is_truncation) return truncated_.push_back(table->id);

    std::string data(1, static_cast<char>(change.kind));
    append_integers(data, published->id);
    if (!change.before.empty()) {
        std::string const old_key = tuple(target, source, change.before, true);
        if (!target.has_key) data.append("O").append(old_key);
        else if (change.after.empty() || old_key != tuple(target, source, change.after, true))
            data.append("K").append(old_key);
    }
    if (!change.after.empty()) data.append("N").append(tuple(target, source, change.after, false));
    emit_data(std::move(data));
}

void pgoutput_encoder::flush_truncations() {
    if (truncated_.empty()) return;
    std::string data = "T";
    append_integers(data, static_cast<std::uint32_t>(truncated_.size()), truncate_options_);
    for (schema::object_id const table : std::exchange(truncated_, {})) append_integers(data, table);
    emit_data(std::move(data));
}

void pgoutput_encoder::commit() {
    if (!std::exchange(is_in_transaction_, false)) return;
    flush_truncations();
    logical_lsn const end = position_.time + 1;
    std::string data = "C";
    append_integers(data, std::uint8_t{0}, position_.time, end, commit_timestamp_);
    emit_data(std::move(data));
    messages_.back().lsn = end;
}

pgoutput_encoder::relation const& pgoutput_encoder::describe(
    std::shared_ptr<schema::table_descriptor const> const& table) {
    relation& target = relations_[table->id];
    if (target.layout && target.layout->table == table) return target;
    target.layout = std::make_unique<schema::table_layout const>(table);
    target.has_key = has_replica_key(*table);
    target.columns.clear();
    std::string attributes;
    std::vector<std::string> types;
    for (std::size_t i = 0; i < table->columns.size(); ++i) {
        schema::column_descriptor const& column = table->columns[i];
        if (column.dropped || column.generated == schema::generation::always_stored) continue;
        bool const is_key =
            !target.has_key || std::ranges::count(table->primary_constraint()->keys, static_cast<std::int16_t>(i),
                                                  &schema::index_key::column) > 0;
        target.columns.emplace_back(i, is_key);
        std::uint32_t const type = column.domain != 0 ? column.domain : oid_of(column.type);
        constexpr std::uint32_t first_unfixed_oid = 10'000;
        if (type >= first_unfixed_oid) types.push_back(type_message(type, column.type));
        attributes += static_cast<char>(is_key);
        append_name(attributes, column.name);
        append_integers(attributes, type, column.domain != 0 ? -1 : wire_modifier(column.type));
    }
    std::string data = "R";
    append_integers(data, table->id);
    append_name(data, table->schema_name);
    append_name(data, table->name);
    append_integers(data, target.has_key ? 'd' : 'f', static_cast<std::uint16_t>(target.columns.size()));
    data += attributes;
    if (data == target.description) return target;
    for (std::string& type : types) emit_data(std::move(type));
    target.description = data;
    emit_data(std::move(data));
    return target;
}

/// A domain is described by the name of its base type.
std::string pgoutput_encoder::type_message(std::uint32_t oid, sql_type base) const {
    schema::catalog const& catalog = history_->catalog();
    std::string schema_name, name(facts(base.id).pg_name);
    auto element = history_->type_at(oid - 1, position_);  // The array of a domain has the next OID.
    if (element && (!element->domain || is_array(element->domain->value.type.id))) element = nullptr;
    if (element || is_catalog_type(base.id)) {
        auto const type =
            element ? element : history_->type_at(static_cast<schema::object_id>(base.modifier), position_);
        if (!type) {
            throw error(errc::feature_not_supported, "cannot decode a change whose column type was dropped")
                .with_hint("Skip its transaction by advancing the slot to " + lsn_text(position_.time + 1) + ".");
        }
        schema_name = type->schema_name;
        name = type->labels.name;
        if (is_array(base.id)) name = array_type_names(catalog).name_for(type->id, type->schema, name);
    } else if (auto const extension = extension_of_type(session_.names_in(catalog), base.id)) {
        if (auto const parent = catalog.schema(extension->schema)) schema_name = parent->name;
    }
    std::string data = "Y";
    append_integers(data, oid);
    append_name(data, schema_name);
    append_name(data, name);
    return data;
}

void pgoutput_encoder::append_name(std::string& out, std::string_view name) const {
    out += encoding_ ? encoding_->encode(name) : std::string(name);
    out += '\0';
}

std::string pgoutput_encoder::tuple(relation const& target, schema::table_layout const& source, std::string_view row,
                                    bool is_key_only) const {
    std::string out, field;
    append_integers(out, static_cast<std::uint16_t>(target.columns.size()));
    for (auto const& [place, is_key] : target.columns) {
        // A partition can lack a column in the middle of the ALTER TABLE that adds it.
        std::int16_t const own_place =
            schema::ordinal_in(*source.table, *target.layout->table, static_cast<std::int16_t>(place));
        auto const ordinal = static_cast<std::size_t>(own_place);
        nullable_datum const cell =
            own_place >= 0 && (is_key || !is_key_only) ? source.read(row, ordinal) : nullable_datum();
        if (cell.null) {
            out += 'n';
            continue;
        }
        sql_type const type = source.table->columns[ordinal].type;
        field.clear();
        if (is_binary_) append_binary(field, type, cell.value, formats_);
        else append_text(field, type, cell.value, formats_);
        if (encoding_) recoding::for_client(field, 0, is_binary_ ? type.id : type_id::text, *encoding_, formats_);
        append_integers(out, is_binary_ ? 'b' : 't', static_cast<std::uint32_t>(field.size()));
        out += field;
    }
    return out;
}

std::uint32_t pgoutput_encoder::find(type_id type, std::string_view name) const {
    return session_.objects.find(type, name);
}

void pgoutput_encoder::append(std::string& out, type_id type, std::uint32_t id) const {
    session_.objects.append(out, type, id);
}

enum_type const* pgoutput_encoder::find_enum(std::uint32_t id) const {
    auto const type = history_->type_at(id, position_);  // The history or its catalog owns the descriptor of an enum.
    return type ? &type->labels : nullptr;
}

std::shared_ptr<record_type const> pgoutput_encoder::find_record(std::uint32_t id) const {
    composite& cached = record_types_[id];
    if (cached.fields && schema::is_row_type(id)) return cached.fields;
    auto const type = history_->type_at(id, position_);
    if (!type || !type->attributes) return nullptr;
    if (cached.descriptor == type) return cached.fields;
    auto record = std::make_shared<record_type>();
    record->id = id;
    for (auto const& column : *type->attributes) {
        if (!column.dropped) record->fields.push_back({column.name, column.type, column.domain});
    }
    cached = {type, record};
    return record;
}

type_id pgoutput_encoder::find_subtype(std::uint32_t id) const {
    auto const type = history_->type_at(id, position_);
    return type && type->range ? type->range->subtype : type_id::unknown;
}

sql_type pgoutput_encoder::find_type(std::uint32_t id) const { return session_.objects.find_type(id); }

}  // namespace phantomdb::sql::replication
