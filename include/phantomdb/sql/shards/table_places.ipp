/// @file Defines what sql/shards/table_places.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/schema/name_parts.hpp>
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

void set_shard_by(schema::table_descriptor& table, std::optional<std::string> const& text) {
    constexpr std::string_view function = "hash";
    std::string_view list = text ? schema::trimmed_name(*text) : std::string_view();
    std::size_t const open = list.find('(');
    table.shards_by_hash = open != list.npos && list.ends_with(')') &&
                           split_identifiers(list.substr(0, open)) == std::vector{std::string(function)} &&
                           !list.starts_with('"');
    if (table.shards_by_hash) list = list.substr(open + 1, list.size() - open - 2);
    table.shard_by = text ? read_shard_by(table, list) : std::vector<std::int16_t>();
}

schema::object_id read_beside(session_context& session, std::string const& text) {
    std::vector<std::string> const parts = schema::split_name(text);
    if (parts.size() > 2) throw error(errc::invalid_name, "invalid value for option \"beside\": \"" + text + '"');
    auto const found = session.names().find(parts.size() > 1 ? parts.front() : "", parts.back());
    if (!found) throw error(errc::undefined_table, "relation \"" + text + "\" named in beside does not exist");
    if (found->type != schema::relation_type::table || found->id < schema::first_user_id)
        throw error(errc::wrong_object_type, '"' + text + "\" named in beside is not a table of a user");
    return found->id;
}

/// Keys may still be missing, because pg_dump adds them last.
void check_beside(schema::catalog const& catalog, schema::table_descriptor const& table) {
    auto const other = catalog.table(table.beside);
    if (!other) return;
    auto const refusal = [&](std::string detail) {
        return error(errc::invalid_table_definition,
                     "table \"" + table.name + "\" cannot be stored beside table \"" + other->name + '"')
            .with_detail(std::move(detail));
    };
    if (table.place == schema::table_place::everywhere || other->place == schema::table_place::everywhere)
        throw refusal("A table that is everywhere has no shards.");
    if (schema::is_temporary(*other) && !schema::is_temporary(table)) throw refusal("That table is temporary.");
    std::set<schema::object_id> seen{table.id};
    for (auto next = other; next; next = catalog.table(next->beside)) {
        if (!seen.insert(next->id).second) throw refusal("The option beside would form a cycle.");
    }
    if (table.primary_key() != nullptr && other->primary_key() != nullptr && !can_lie_beside(catalog, table, *other))
        throw refusal("Its shard key does not begin with columns of the same types as that table's shard key.");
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

bool set_place_options(session_context& session, schema::table_descriptor& table, ast_list options,
                       option_clause clause) {
    bool const resets = clause == option_clause::reset, was_everywhere = table.place == schema::table_place::everywhere;
    bool has_one = false;
    for (ast option : options) {
        std::string_view const name = option.text("defname");
        if (name == "shard_by") set_shard_by(table, resets ? std::nullopt : std::optional(place_option_text(option)));
        else if (name == "beside") table.beside = resets ? 0 : read_beside(session, place_option_text(option));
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

std::vector<std::string> place_options(schema::catalog const& catalog, schema::table_descriptor const& table) {
    std::vector<std::string> options;
    std::string columns;
    for (std::int16_t const column : table.shard_by)
        columns += (columns.empty() ? "" : ", ") + quote_name(table.columns[static_cast<std::size_t>(column)].name);
    if (!columns.empty()) options.push_back("shard_by=" + (table.shards_by_hash ? "hash(" + columns + ')' : columns));
    if (auto const other = catalog.table(table.beside))
        options.push_back("beside=" + quote_name(other->schema_name) + '.' + quote_name(other->name));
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
    for (auto const& [kind, id] : changes) {
        auto const table = kind == schema::record_kind::table ? after.table(id) : nullptr;
        if (!table || table->beside == 0) continue;
        // Later changes of the keys are not refused, because two tables cannot change at once.
        if (auto const old = before.table(id); !old || old->beside != table->beside) check_beside(after, *table);
    }
    if (!session.shared.replicated) return;
    update_shard_map(session.shared, *session.transaction(), before, after, changes);
}

void update_shard_map(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& before,
                      schema::catalog const& after, schema::changed_objects const& changes) {
    add_definition_notices(transaction, before, after, changes);
    update_group_map(node, transaction, before, after, changes);
    using objects = std::map<schema::object_id, schema::engine>;
    for (auto const& [kind, id] : changes) {
        if (kind != schema::record_kind::table) continue;
        auto const table = after.table(id), old = before.table(id);
        objects const was = old ? schema::engines_of(*old) : objects(),
                      is = table ? schema::engines_of(*table) : objects();
        for (auto const& [object, engine] : was) {
            if (!is.contains(object)) cluster::forget_legacy_place(transaction, object);
        }
        for (auto const& [object, engine] : is) {
            if (!was.contains(object)) cluster::keep_off_legacy_shards(transaction, object);
        }
    }
}

}  // namespace phantomdb::sql::ddl
