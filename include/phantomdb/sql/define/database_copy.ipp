/// @file Implements `copy_database`.
///
/// 1. Each object of the template gets a new id; temporary ones are left out.
/// 2. The descriptors are renumbered and put into the catalog.
/// 3. Rows and index entries are written under the new ids, and committed ahead as those of a large index are (index_build.hpp).
///    They are copied as bytes unless their values hold ids.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/database.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/define/renumbering.hpp>
#include <phantomdb/sql/large_objects/store.hpp>
#include <phantomdb/value/array.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {
namespace {

class database_copy {
public:
    explicit database_copy(session_context& session)
        : session_(session), catalog_(session.context().catalog), rows_(session.transaction()->view()) {}

    void run(schema::database_descriptor const& model, schema::database_descriptor database) {
        ids_.add(model.id, database.id);
        number_schemas(model);
        each_object([&](auto const& object) { number(object); });

        database.extensions = model.extensions;
        database.casts = model.casts;
        database.stray_comments = model.stray_comments;
        ids_.apply(database.extensions, database.casts, database.stray_comments);
        session_.edit().put(std::move(database));
        copy_schemas();
        copy_default_privileges();
        each_object([&](auto object) {
            // Objects from before privileges belong to their database's owner, and must not pass to whoever copies it.
            if (object.access.owner == 0) object.access.owner = guarded_object_of(*catalog_, model).owner;
            ids_.apply(object);
            session_.edit().put(std::move(object));
        });
        session_.finish_edit();

        each<schema::sequence_descriptor>([&](auto const& sequence) { copy_state(sequence); });
        each<schema::table_descriptor>([&](auto const& table) { copy_contents(table); });
        large_object_store(session_, model.id).copy_all(rows_, ids_.of(model.id));
    }

private:
    template <class Descriptor, class Visit>
    void each(Visit const& visit) const {
        for (auto const& [id, object] : catalog_->all<Descriptor>()) {
            if (ids_.has(object->schema)) visit(*object);
        }
    }
    template <class Visit>
    void each_object(Visit const& visit) const {
        schema::each_kind([&]<class Descriptor>(std::type_identity<Descriptor>) {
            if constexpr (requires(Descriptor object) { object.schema; }) this->each<Descriptor>(visit);
        });
    }

    // ---- ids ----

    void number_schemas(schema::database_descriptor const& model) {
        for (auto const& cast : model.casts) number(cast);
        for (auto const& extension : model.extensions) {
            if (extension.id >= schema::first_user_id) number(extension);
        }
        for (auto const& [id, place] : catalog_->schemas()) {
            if (place->database != model.id || schema::is_temporary_schema(id, place->name)) continue;
            number(*place);
            for (auto const& collation : place->collations) number(collation);
        }
    }
    template <class Descriptor>
    void number(Descriptor const& object) {
        ids_.add(object.id, session_.new_id());
    }
    void number(schema::table_descriptor const& table) {
        ids_.add(table.id, session_.new_id());
        for (auto const& index : table.indexes) number(index);
        for (auto const& statistics : table.statistics) number(statistics);
        for (auto const& trigger : table.triggers) number(trigger);
        for (auto const& policy : table.row_security.policies) number(policy);
    }
    void number(schema::view_descriptor const& view) {
        ids_.add(view.id, session_.new_id());
        for (auto const& trigger : view.triggers) number(trigger);
    }
    /// The ids behind that of a type are its array's and, for a composite type, its entry's in pg_class.
    void number(schema::type_descriptor const& type) {
        if (type.range && type.range->is_multirange) return;  // numbered with its range
        schema::object_id const count = type.range        ? 2 * multirange_distance
                                        : type.attributes ? 3
                                                          : 2,
                                first = session_.new_id(count);
        for (schema::object_id i = 0; i < count; ++i) ids_.add(type.id + i, first + i);
    }

    // ---- the catalog ----

    void copy_schemas() {
        for (auto const& [id, place] : catalog_->schemas()) {
            if (!ids_.has(id)) continue;
            schema::schema_descriptor next = *place;
            // The first schemas of a directory from before privileges are open to all; a new database is not.
            if (id < schema::first_user_id && next.access.kept == schema::object_access::privileges::open)
                next.access = schema::access_of_public_schema();
            ids_.apply(next);
            session_.edit().put(std::move(next));
        }
    }
    void copy_default_privileges() {
        for (auto const& [id, role] : catalog_->roles()) {
            schema::role_descriptor next = *role;
            for (schema::default_privileges entry : role->defaults) {
                if (!ids_.has(entry.schema != 0 ? entry.schema : entry.database)) continue;
                ids_.apply(entry.database, entry.schema);
                next.defaults.push_back(std::move(entry));
            }
            if (next.defaults.size() != role->defaults.size()) session_.edit().put(std::move(next));
        }
    }

    // ---- the store ----

    /// The state is newer than the snapshot, so it is behind every number in the copied rows.
    void copy_state(schema::sequence_descriptor const& sequence) {
        exec::sequence_states::begin_with(*session_.transaction(), ids_.of(sequence.id),
                                          session_.sequences().now(sequence));
    }

    static bool stores_ids(schema::table_descriptor const& table) {
        auto const in_column = [](auto const& column) { return renumbering::changes_values_of(column.type.id); };
        auto const in_key = [&](auto const& key) {
            return renumbering::changes_values_of(schema::type_of_key(table, key).id);
        };
        auto const in_index = [&](auto const& index) { return std::ranges::any_of(index.keys, in_key); };
        return std::ranges::any_of(table.columns, in_column) || std::ranges::any_of(table.indexes, in_index);
    }

    /// Whether an `oid`, or an element of an `oid[]`, equals the id of an object that gets another id in the copy.
    bool is_stale_oid(type_id type, nullable_datum const& cell) const {
        if (cell.null) return false;
        if (!is_array(type)) {
            auto const id = static_cast<schema::object_id>(cell.value.i);
            return id >= schema::first_user_id && ids_.of(id) != id && !catalog_->database(id);
        }
        array_value const elements(cell.value.t);
        for (std::size_t i = 0; i < elements.size(); ++i) {
            if (is_stale_oid(type_id::oid, elements[i])) return true;
        }
        return false;
    }

    /// An `oid` may be any number, so neither renumbering it nor rejecting the copy is safe.
    void warn_of_stale_oids(schema::table_descriptor const& table) {
        std::vector<std::size_t> columns;
        for (std::size_t c = 0; c < table.columns.size(); ++c) {
            type_id const type = table.columns[c].type.id;
            if (!table.columns[c].dropped && (type == type_id::oid || type == array_of(type_id::oid)))
                columns.push_back(c);
        }
        if (columns.empty()) return;
        schema::table_layout const layout(catalog_->table(table.id));
        std::vector<datum> values(table.columns.size());
        std::vector<std::uint8_t> nulls(table.columns.size());
        schema::row_reference const row{values.data(), nulls.data()};
        auto scan = rows_.scan(storage::object_prefix(table.id), storage::object_end(table.id));
        for (storage::slice entry; !columns.empty() && scan.next(entry);) {
            session_.cancel.check();
            layout.decode(entry.value, values, nulls);
            std::erase_if(columns, [&](std::size_t c) {
                if (!is_stale_oid(table.columns[c].type.id, row.at(c))) return false;
                session_.note(severity::warning, errc::warning,
                              "column \"" + table.columns[c].name + "\" of table \"" + table.name +
                                  "\" holds OIDs of the template's objects, which have other OIDs in the new database");
                return true;
            });
        }
    }

    void copy_contents(schema::table_descriptor const& table) {
        warn_of_stale_oids(table);
        if (stores_ids(table)) return copy_renumbered(table);
        auto const copy = [](index_build& build, std::string_view key, std::string_view bytes) {
            build.put(key, bytes);
        };
        for (auto const& [id, method] : schema::engines_of(table))
            fill(id, ids_.of(id), method, copy, codec::wanted_values::raw());
        fill(table.id | codec::chunk_object_bit, ids_.of(table.id) | codec::chunk_object_bit, schema::engine::btree,
             copy, codec::wanted_values::raw());
    }

    void copy_renumbered(schema::table_descriptor const& table) {
        schema::table_layout const before(catalog_->table(table.id));
        auto const after = session_.layouts.of(session_.catalog().table(ids_.of(table.id)));
        std::vector<datum> values(table.columns.size());
        std::vector<std::uint8_t> nulls(table.columns.size());
        schema::row_reference const row{values.data(), nulls.data()};
        arena memory;
        // Fills `row`, and returns its key.
        auto const read = [&](std::string_view key, std::string_view bytes) {
            memory.reset();
            before.decode(bytes, values, nulls);
            for (std::size_t c = 0; c < values.size(); ++c)
                values[c] = ids_.of(table.columns[c].type.id, row.at(c), memory).value;
            return after->is_numbered() ? std::string(key) : schema::row_key(*after, row);
        };
        fill(table.id, after->table->id, table.method, [&](index_build& build, auto const& key, auto bytes) {
            std::string const new_key = read(key, bytes);
            std::string encoded;
            after->rows.encode(encoded, row.values, row.nulls);
            build.put(new_key, encoded);
        });
        for (std::size_t i = 0; i < table.indexes.size(); ++i) {
            schema::index_descriptor const& index = after->table->indexes[i];
            if (index.primary || index.is_definition_only()) continue;
            fill(table.id, index.id, index.method,
                 [&](index_build& build, auto const& key, auto bytes) { build.add(*after, i, read(key, bytes), row); });
        }
    }

    /// Builds `target` from the entries of `source`, whose keys `write` gets with the id of the copy of `source`.
    template <class Write>
    void fill(schema::object_id source, schema::object_id target, schema::engine method, Write const& write,
              codec::wanted_values wanted = {}) {
        auto scan = rows_.scan(storage::object_prefix(source), storage::object_end(source), wanted);
        storage::slice entry;
        if (!scan.next(entry)) return;
        index_build build(session_, target, method, true);
        std::string key = storage::object_prefix(wanted.is_raw ? target : ids_.of(source));
        do {
            session_.cancel.check();
            key.resize(schema::id_bytes);
            write(build, key.append(entry.key.substr(schema::id_bytes)), entry.value);
        } while (scan.next(entry));
        build.finish();
    }

    session_context& session_;
    std::shared_ptr<schema::catalog const> catalog_;  ///< of the same moment as `rows_`
    exec::sql_view rows_;
    renumbering ids_;
};

}  // namespace

void copy_database(session_context& session, schema::database_descriptor const& model,
                   schema::database_descriptor database) {
    database_copy(session).run(model, std::move(database));
}

}  // namespace phantomdb::sql::ddl
