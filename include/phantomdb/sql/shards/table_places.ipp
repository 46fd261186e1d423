/// @file Defines what sql/shards/table_places.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/shards/map_editor.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/group_places.hpp>
#include <phantomdb/sql/shards/schema_changes.hpp>
#include <phantomdb/sql/shards/table_places.hpp>

#include <algorithm>
#include <ranges>

namespace phantomdb::sql::ddl {

namespace {

constexpr std::string_view table_place_names[] = {"anywhere", "everywhere", "by region"};

std::string place_option_text(ast option) {
    ast const argument = option["arg"];
    if (argument && argument.is("String")) return std::string(argument.text("sval"));
    if (argument && argument.is("TypeName")) return quote_name(argument.names("names").back());  // a bare word
    throw wrong_option(option.text("defname"), "a string");
}

std::vector<std::int16_t> read_shard_by(schema::table_descriptor const& table, std::string_view list) {
    std::vector<std::int16_t> columns;
    for (std::string const& name : split_identifiers(list)) {
        int const column = table.find_column(name);
        if (column < 0) throw error(errc::undefined_column, "column \"" + name + "\" named in shard_by does not exist");
        if (std::ranges::count(columns, column) > 0)
            throw error(errc::duplicate_column, "column \"" + name + "\" appears twice in shard_by");
        columns.push_back(static_cast<std::int16_t>(column));
    }
    if (columns.empty()) throw error(errc::invalid_parameter_value, "shard_by names no column");
    return columns;
}

schema::table_place read_table_place(std::string const& name) {
    auto const found = std::ranges::find(table_place_names, name);
    if (found != std::end(table_place_names)) return static_cast<schema::table_place>(found - table_place_names);
    throw error(errc::invalid_parameter_value, "invalid value for option \"place\": \"" + name + '"')
        .with_hint("Available values: anywhere, everywhere, by region.");
}

/// Tells the other Raft groups what DDL has changed. Temporary objects concern the root group alone.
void add_definition_notices(exec::sql_transaction& transaction, schema::catalog const& before,
                            schema::catalog const& after, schema::changed_objects const& changes) {
    for (auto const& change : changes) {
        schema::with_descriptor(change.first, [&]<class Descriptor>(std::type_identity<Descriptor>) {
            for (schema::catalog const* const catalog : {&before, &after}) {
                auto const object = catalog->get<Descriptor>(change.second);
                if (!object) continue;
                if constexpr (std::is_same_v<Descriptor, schema::schema_descriptor>) {
                    if (schema::is_temporary_schema(object->id, object->name)) continue;
                } else if constexpr (requires { object->schema; }) {
                    auto const home = catalog->schema(object->schema);
                    if (home && schema::is_temporary_schema(home->id, home->name)) continue;
                }
                if constexpr (std::is_same_v<Descriptor, schema::table_descriptor>) {
                    transaction.erase(cluster::definition_notice(object->id));
                    for (schema::index_descriptor const& index : object->indexes)
                        transaction.erase(cluster::definition_notice(index.id));
                } else {
                    transaction.erase(cluster::definition_notice(0));
                }
            }
        });
    }
}

}  // namespace

bool set_place_options(schema::table_descriptor& table, ast_list options, option_clause clause) {
    bool const resets = clause == option_clause::reset, was_everywhere = table.place == schema::table_place::everywhere;
    bool has_one = false;
    for (ast option : options) {
        std::string_view const name = option.text("defname");
        if (name == "shard_by")
            table.shard_by = resets ? std::vector<std::int16_t>() : read_shard_by(table, place_option_text(option));
        else if (name == "place")
            table.place = resets ? schema::table_place::anywhere : read_table_place(place_option_text(option));
        else continue;
        has_one = true;
    }
    if (clause != option_clause::with && was_everywhere != (table.place == schema::table_place::everywhere)) {
        throw error(errc::feature_not_supported, "whether a table is everywhere cannot be changed")
            .with_hint("Create a new table, and copy the rows.");
    }
    return has_one;
}

std::vector<std::string> place_options(schema::table_descriptor const& table) {
    std::vector<std::string> options;
    for (std::int16_t const column : table.shard_by) {
        (options.empty() ? options.emplace_back("shard_by=") : options.back() += ", ") +=
            quote_name(table.columns[static_cast<std::size_t>(column)].name);
    }
    if (table.place != schema::table_place::anywhere)
        options.push_back("place=" + std::string(table_place_names[static_cast<std::size_t>(table.place)]));
    return options;
}

void check_place_options(schema::table_descriptor const& table) {
    auto const refusal = [](std::string text, std::string hint) {
        return error(errc::invalid_table_definition, std::move(text)).with_hint(std::move(hint));
    };
    auto const column = [&](std::int16_t ordinal) -> auto const& {
        return table.columns[static_cast<std::size_t>(ordinal)];
    };
    if (table.place == schema::table_place::everywhere && !table.shard_by.empty())
        throw refusal("a table that is everywhere has no shards", "Leave out shard_by.");
    if (std::ranges::any_of(table.shard_by, [&](std::int16_t ordinal) { return column(ordinal).dropped; }))
        throw refusal("cannot drop a column that shard_by of table \"" + table.name + "\" names",
                      "Run ALTER TABLE … RESET (shard_by) first.");
    if (auto const* const key = table.primary_constraint()) {
        auto const keys = key->keys | std::views::take(table.shard_by.size());
        if (!std::ranges::equal(table.shard_by, keys, {}, {}, &schema::index_key::column)) {
            throw refusal("the primary key of table \"" + table.name + "\" does not begin with the columns of shard_by",
                          "Put them first in the key, in the same order.");
        }
    }
    if (table.place != schema::table_place::by_region) return;
    type_id const first = table.shard_by.empty() ? type_id::unknown : column(table.shard_by.front()).type.id;
    if (first != type_id::text && first != type_id::varchar) {
        throw refusal("a table that is placed by region needs a text column first in shard_by",
                      "Use WITH (shard_by = 'region, id', place = 'by region').");
    }
}

void update_places(session_context& session, schema::catalog const& before, schema::catalog const& after,
                   schema::changed_objects const& changes) {
    if (!session.shared.replicated) return;
    update_shard_map(session.shared, *session.transaction(), session.committed_catalog(), before, after, changes);
}

void update_shard_map(instance::shared_state& node, exec::sql_transaction& transaction,
                      schema::catalog const& committed, schema::catalog const& before, schema::catalog const& after,
                      schema::changed_objects const& changes) {
    add_definition_notices(transaction, before, after, changes);
    update_group_map(node, transaction, before, after, changes);
    bool const has_shards = !node.replicated->shards().map()->empty();
    // The transaction may have placed the parent itself.
    auto const root_of = [&](schema::object_id object) {
        auto const root = transaction.latest(cluster::place_key(object));
        return root ? storage::object_of(*root) : object;
    };
    using objects = std::map<schema::object_id, schema::engine>;
    for (auto const& [kind, id] : changes) {
        if (kind != schema::record_kind::table) continue;
        auto const table = after.table(id), old = before.table(id);
        objects const was = old ? schema::engines_of(*old) : objects(),
                      is = table ? schema::engines_of(*table) : objects();
        for (auto const& [object, engine] : was) {
            if (!is.contains(object)) cluster::forget_place(transaction, object);
        }
        if (!table) continue;
        if (table->place == schema::table_place::everywhere) {
            // Also without shards: they may be turned on before this commits.
            for (auto const& [object, engine] : is) {
                if (!was.contains(object)) cluster::place_new_object(transaction, object, 0);
            }
        } else if (has_shards && !committed.table(id)) {
            schema::object_id const parent = parent_of(after, *table);
            if (parent != 0) cluster::place_new_object(transaction, id, root_of(parent));
        }
    }
}

}  // namespace phantomdb::sql::ddl
