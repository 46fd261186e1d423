/// @file Finds the differences between typed tables and stored ones, and writes the DDL that removes them.
///
/// The rules are those of database/migration.hpp. On PostgreSQL, storage engines and shard keys are ignored.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/client/remote_migration.hpp>
#include <phantomdb/client/search_indexes.hpp>
#include <phantomdb/client/text_statement.hpp>
#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/query/table_predicates.hpp>
#include <phantomdb/query/to_sql.hpp>
#include <phantomdb/schema/relation_name.hpp>

namespace phantomdb::client {

namespace {

/// Compares once, within a transaction. It changes only a temporary table, and undoes that.
class schema_comparison {
public:
    schema_comparison(server_connection& connection, bool is_phantomdb, open_options const& options,
                      array_view<table_shape const*> shapes, bool migrates)
        : stored(read_stored_schema(connection, options.schema, shapes)),
          connection_(connection),
          options_(options),
          is_phantomdb_(is_phantomdb),
          migrates_(migrates) {
        for (table_shape const* shape : shapes) compare_table(*shape);
        for (table_shape const* shape : shapes) add_foreign_keys(*shape, shapes);
    }

    stored_schema stored;
    std::string script;  ///< It is empty if nothing has to change.

private:
    void add(std::string const& statement) { append_item(script, statement, ";\n"); }
    void alter(table_shape const& shape, std::string const& action) {
        add("alter table " + identifier(shape.name) + " " + action);
    }
    void require_migration(sqlstate code, std::string const& message) const {
        if (!migrates_)
            throw error(code, message).with_hint("Create it with SQL, or open the database with {.migrate = true}.");
    }

    void compare_table(table_shape const& shape) {
        stored_table const& table = stored.of(shape);
        std::string const name = "\"" + std::string(shape.name) + "\"";
        if (table.kind != 0 && table.kind != 'r' && table.kind != 'p' && table.kind != 'm')
            throw error(errc::wrong_object_type, name + " is not a table");
        if (table.has_children)
            throw error(errc::feature_not_supported,
                        "table " + name + " has children, which typed queries do not read");
        if (table.kind == 0) require_migration(errc::undefined_table, "relation " + name + " does not exist");
        if (holds_for_any(shape.record->members, [](member_shape const& member) {
                return array_of(member.type.id) == array_of(type_id::vector);
            })) {
            // The client knows types by their OIDs, which pgvector does not fix.
            if (!is_phantomdb_)
                throw error(errc::feature_not_supported, "the vectors of table " + name + " need a PhantomDB server");
            if (migrates_ && query_rows(connection_, "select 1 from pg_extension where extname = 'vector'").empty())
                add("create extension if not exists vector schema " + identifier(options_.schema));
        }
        detail::require_same_columns(table.descriptor, shape);
        if (migrates_) add_enum_types(shape);
        if (table.kind == 0) create_table(shape);
        else compare_columns(shape), compare_storage(shape);
        for (key_shape const& key : shape.keys) {
            if (key.is_columnar() && !is_phantomdb_) continue;  // PostgreSQL has no such index, and needs none.
            if (key.is_search()) compare_search_index(shape, key);
            else if (!key.primary || table.kind != 0) compare_key(shape, key);
        }
        for (check_shape const& check : shape.checks) compare_check(shape, check);
    }

    // ---- columns ----

    std::string enum_name(member_shape const& member) const {
        return identifier(options_.schema) + "." + identifier(member.enum_name);
    }

    void add_enum_types(table_shape const& shape) {
        stored_table const& table = stored.of(shape);
        for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
            member_shape const& member = shape.record->members[i];
            auto const known = table.enum_types.find(shape.column_name(i));
            bool const is_enum = known != table.enum_types.end();
            if (member.enum_name.empty() || (!is_enum && table.column(shape.column_name(i)) != nullptr)) continue;
            std::string const type = is_enum ? known->second : enum_name(member);
            auto const [entry, is_new] = stored.labels.try_emplace(type);
            std::string list;
            for (std::string_view const label : member.labels) {
                if (std::ranges::count(entry->second, label) > 0) continue;
                entry->second.emplace_back(label);
                append_item(list, sql::quote_text(label));
                if (!is_new) add("alter type " + type + " add value " + sql::quote_text(label));
            }
            if (is_new) add(std::string("create type ").append(type).append(" as enum (").append(list) + ")");
        }
    }

    static std::string_view default_of(table_shape const& shape, std::size_t member) {
        auto const* const stated =
            std::ranges::find(shape.defaults, static_cast<std::int16_t>(member), &default_shape::column);
        return stated == shape.defaults.end() ? "" : stated->expression;
    }
    static bool is_generated(table_shape const& shape, std::size_t member) {
        return !shape.generated.empty() && static_cast<std::size_t>(shape.generated[0].column) == member;
    }

    std::string column_definition(table_shape const& shape, std::size_t ordinal) const {
        member_shape const& member = shape.record->members[ordinal];
        std::string text = identifier(shape.column_name(ordinal)) + " " +
                           (member.enum_name.empty() ? name_of(member.type) : enum_name(member));
        if (member.not_null) text += " not null";
        if (std::string_view const value = default_of(shape, ordinal); !value.empty())
            text += " default ", text += value;
        else if (is_generated(shape, ordinal))
            text +=
                member.type.id == type_id::uuid ? " default gen_random_uuid()" : " generated by default as identity";
        return text;
    }

    void create_table(table_shape const& shape) {
        std::string parts;
        for (std::size_t i = 0; i < shape.record->members.size(); ++i) append_item(parts, column_definition(shape, i));
        if (shape.has_primary_key())
            append_item(parts, "primary key (" + column_list(shape, shape.keys[0].columns) + ")");
        add("create table " + identifier(shape.name) + " (" + parts + ")" + using_clause(shape.method));
        if (std::string const sharding = missing_sharding(shape); !sharding.empty())
            script += " with (" + sharding + ")";
    }

    void compare_columns(table_shape const& shape) {
        for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
            std::string const name = "column \"" + std::string(shape.column_name(i)) + "\"";
            if (auto const* const column = stored.of(shape).column(shape.column_name(i))) {
                if (migrates_ && is_generated(shape, i)) add_generation(shape, *column);
                continue;
            }
            require_migration(errc::undefined_column,
                              name + " of table \"" + std::string(shape.name) + "\" does not exist");
            if (shape.record->members[i].not_null && default_of(shape, i).empty()) {
                detail::throw_difference(shape, name + " is missing, and rows that exist have no value for it",
                                         "Make the member std::optional, or give the table a default_value for it.");
            }
            alter(shape, "add column " + column_definition(shape, i));
        }
    }

    void add_generation(table_shape const& shape, schema::column_descriptor const& column) {
        std::string const name = identifier(column.name), table = identifier(shape.name);
        if (column.type.id == type_id::uuid) {
            if (column.default_expression.empty()) alter(shape, "alter " + name + " set default gen_random_uuid()");
        } else if (column.default_expression.empty()) {
            alter(shape, "alter " + name + " add generated by default as identity");
            add("select setval(pg_get_serial_sequence(" + sql::quote_text(table) + ", " + sql::quote_text(column.name) +
                "), max(" + name + ")) from " + table + " where " + name + " > 0");
        } else if (!column.default_expression.starts_with("nextval(")) {
            detail::throw_difference(shape, "column " + name + " has a default, and the program has it generated",
                                     "Drop the default with ALTER TABLE, or change the program.");
        }
    }

    // ---- storage ----

    std::string using_clause(std::optional<schema::engine> method) const {
        if (!method || (!is_phantomdb_ && method != schema::engine::hash)) return {};
        return " using " + std::string(codec::engine_name(*method));
    }

    /// Returns whether a table or an index has to move to another engine. Throws unless the options allow that.
    bool changes_engine(table_shape const& shape, std::string const& what, std::string const& method,
                        std::optional<schema::engine> wanted) const {
        if (!migrates_ || using_clause(wanted).empty() || codec::engine_name(*wanted) == method) return false;
        if (options_.change_engines) return true;
        detail::throw_difference(
            shape,
            what + " is kept by engine " + method + ", the program says " + std::string(codec::engine_name(*wanted)),
            "Open it with the option `change_engines` to have it rewritten, or change the program.");
    }

    /// Returns the table options about shards that the program states and the table lacks.
    std::string missing_sharding(table_shape const& shape) const {
        std::string key, missing;
        for (std::int16_t const member : shape.shard_key)
            append_item(key, sql::quote_name(shape.column_name(static_cast<std::size_t>(member))));
        std::string const present = ";" + stored.of(shape).options + ";";
        auto const compare = [&](std::string const& name, std::string const& value) {
            if (!is_phantomdb_ || value.empty() || present.find(";" + name + "=" + value + ";") != present.npos) return;
            if (present.find(";" + name + "=") != present.npos)
                detail::throw_difference(shape, "its option " + name + " is not '" + value + "'",
                                         "Set the option with ALTER TABLE, or change the program.");
            require_migration(errc::undefined_object, "table " + identifier(shape.name) + " lacks the option " + name);
            append_item(missing, name + " = " + sql::quote_text(value));
        };
        if (present.find(";shard_by=hash(" + key + ");") == present.npos) compare("shard_by", key);
        compare("place", std::string(shape.placement));
        return missing;
    }

    void compare_storage(table_shape const& shape) {
        if (changes_engine(shape, "it", stored.of(shape).method, shape.method))
            alter(shape, "set access method " + std::string(codec::engine_name(*shape.method)));
        if (std::string const sharding = missing_sharding(shape); !sharding.empty())
            alter(shape, "set (" + sharding + ")");
    }

    // ---- keys and constraints ----

    static std::string predicate_of(table_shape const& shape, array_view<query::term> predicate) {
        return predicate.empty() ? "" : query::predicate_text(query::rows_where(shape, predicate));
    }

    /// A server prints predicates in its own way, so it is made to print the program's too. A session that cannot create a
    /// temporary table takes both for equal.
    bool is_same_predicate(table_shape const& shape, std::string const& printed, std::string const& stated) {
        if (printed.empty() || stated.empty()) return printed == stated;
        if (printed == "(" + stated + ")") return true;
        bool is_same = false;
        try {
            is_same =
                printed == connection_.run_script("savepoint probe; create temp table phantomdb_probe (like " +
                                                  identifier(shape.name) + ", check (" + stated +
                                                  ")); select pg_get_expr(conbin, conrelid) from pg_constraint where "
                                                  "contype = 'c' and conrelid = 'phantomdb_probe'::regclass");
        } catch (error const& failure) {
            is_same = failure.code == errc::insufficient_privilege || failure.code == errc::read_only_sql_transaction;
            if (!is_same && failure.code != errc::undefined_column) throw;
        }
        connection_.run_script("rollback to probe");
        return is_same;
    }

    std::string path_index_name(table_shape const& shape, std::string path) {
        std::ranges::replace(path, '.', '_');
        return schema::free_name(shape.name, path, "idx", [&](std::string const& name) {
            return script.find(identifier(name)) != script.npos ||
                   !query_rows(connection_, "select to_regclass($1)", {identifier(name)})[0][0].is_null();
        });
    }

    void compare_key(table_shape const& shape, key_shape const& key) {
        std::string const columns = column_list(shape, key.columns), predicate = predicate_of(shape, key.predicate);
        std::string const path = "phantom.path(" +
                                 sql::quote_name(shape.column_name(static_cast<std::size_t>(key.columns[0]))) + ", " +
                                 sql::quote_text(key.path);
        std::string name = key.name.empty() ? "" : identifier(key.name);
        for (stored_index const& index : stored.of(shape).indexes) {
            auto const is_included = [&](std::int16_t member) {
                return (", " + index.included + ",").find(", " + column_list(shape, {member}) + ",") !=
                       std::string::npos;
            };
            auto const is_copied = [&](std::int16_t member) {
                return (", " + index.columns + ",").find(", " + column_list(shape, {member}) + ",") !=
                       std::string::npos;
            };
            if (key.is_columnar() && index.method == "columnar" && std::ranges::all_of(key.columns, is_copied)) return;
            if (key.is_columnar() || !index.is_ordinary() || !std::ranges::all_of(key.included, is_included)) continue;
            bool const has_columns = key.path.empty()
                                         ? index.columns == columns && index.expression.empty()
                                         : index.expression == path + ")" || index.expression == path + "::text)";
            bool const has_order = (index.method == "hash") == key.is_hashed();
            if (!has_columns || index.primary != key.primary || (key.unique && !index.unique)) continue;
            if ((!has_order && index.name != key.name) || !is_same_predicate(shape, index.predicate, predicate))
                continue;
            if (!changes_engine(shape, "index \"" + index.name + "\"", index.method,
                                has_order ? key.method : key.method.value_or(schema::engine::btree))) {
                if (has_order) return;
                continue;
            }
            name = identifier(index.name);
            alter(shape, "drop constraint if exists " + name);
            add("drop index if exists " + name);
            if (index.unique == key.unique) break;
            detail::throw_difference(shape, "index " + name + " is unique, and the program's is not",
                                     "Change its engine with SQL.");
        }
        require_migration(errc::undefined_object,
                          "table \"" + std::string(shape.name) +
                              "\" has no index over the columns of a key of the program: " + columns);
        if (key.primary)
            detail::throw_difference(shape, "its primary key is another one", "Change the program's primary_key.");
        if (name.empty() && !key.path.empty()) name = identifier(path_index_name(shape, std::string(key.path)));
        if (key.unique && name.empty() && predicate.empty() && !key.method)
            return alter(shape, "add unique (" + columns + ")");
        add((key.unique ? "create unique index " : "create index ") + name + " on " + identifier(shape.name) +
            using_clause(key.method) + " (" + (key.path.empty() ? columns : path + ")") + ")" +
            (key.included.empty() ? "" : " include (" + column_list(shape, key.included) + ")") +
            (predicate.empty() ? "" : " where " + predicate));
    }

    void compare_search_index(table_shape const& shape, key_shape const& key) {
        std::string const predicate = predicate_of(shape, key.predicate), name = identifier(key.name);
        for (stored_index const& index : stored.of(shape).indexes) {
            if (has_search_keys(index, shape, key) && is_same_predicate(shape, index.predicate, predicate)) return;
        }
        if (key.search == search_kind::bm25 && !is_phantomdb_)
            throw error(errc::feature_not_supported, "BM25 index " + name + " needs a PhantomDB server");
        require_migration(errc::undefined_object,
                          "index " + name + " of table " + identifier(shape.name) + " does not exist");
        if (key.columns.size() > 1) add_extension("btree_" + std::string(key.search_method()));
        add(search_index_ddl(shape, key, key.search == search_kind::trigram ? add_extension("pg_trgm") : "") +
            (predicate.empty() ? "" : " where (" + predicate + ")"));
    }

    /// Returns the prefix that qualifies the objects of the extension. PhantomDB has them built in.
    std::string add_extension(std::string const& name) {
        if (is_phantomdb_) return {};
        sql_rows const homes = query_rows(
            connection_, "select extnamespace::regnamespace::text from pg_extension where extname = $1", {name});
        if (!homes.empty()) return homes[0][0].text() + ".";
        add("create extension if not exists " + name + " schema " + identifier(options_.schema));
        return identifier(options_.schema) + ".";
    }

    void compare_check(table_shape const& shape, check_shape const& check) {
        std::string const name = "check constraint \"" + std::string(check.name) + "\"",
                          predicate = predicate_of(shape, check.predicate);
        auto const& checks = stored.of(shape).checks;
        if (auto const known = checks.find(check.name); known == checks.end()) {
            require_migration(errc::undefined_object,
                              name + " of table \"" + std::string(shape.name) + "\" does not exist");
            alter(shape, "add constraint " + identifier(check.name) + " check (" + predicate + ")");
        } else if (!is_same_predicate(shape, known->second, predicate)) {
            detail::throw_difference(shape, name + " is stored as " + known->second + ", the program says " + predicate,
                                     "Drop the constraint with ALTER TABLE, or give the new one another name.");
        }
    }

    void add_foreign_keys(table_shape const& shape, array_view<table_shape const*> shapes) {
        constexpr char const* actions[] = {"no action", "restrict", "cascade", "set null", "set default"};
        for (foreign_key_shape const& key : shape.foreign_keys) {
            table_shape const& parent = *shapes[detail::referenced_table(shapes, key)];
            std::string const text = "(" + column_list(shape, key.columns) + ") references " + identifier(parent.name) +
                                     " (" + column_list(parent, key.referenced_columns) + ")";
            if (migrates_ && std::ranges::count(stored.of(shape).foreign_keys, text) == 0)
                alter(shape, "add foreign key " + text + " on delete " + actions[static_cast<int>(key.on_delete)]);
        }
    }

    server_connection& connection_;
    open_options const& options_;
    bool is_phantomdb_, migrates_;
};

}  // namespace

stored_schema open_schema(std::shared_ptr<connection_pool> const& pool, open_options const& options,
                          array_view<table_shape const*> shapes) {
    stored_schema stored;
    auto const compare = [&](server_connection& connection, bool migrates) {
        schema_comparison comparison(connection, pool->is_phantomdb(), options, shapes, migrates);
        stored = std::move(comparison.stored);
        return std::move(comparison.script);
    };
    bool is_complete = false;
    pool->run([&](server_connection& connection) {
        connection.run_script("begin isolation level repeatable read");
        is_complete = compare(connection, options.migrate.is_requested()).empty();
        connection.run_script("rollback");
    });
    if (is_complete) return stored;
    apply_once(pool, {mvcc::isolation::read_committed}, [&](std::shared_ptr<server_transaction> const& transaction) {
        transaction->run([&](server_connection& connection) {
            // Programs that start together migrate in turn. The key is "phantom" in ASCII.
            connection.run_script("select pg_advisory_xact_lock(31639965065834349)");
            connection.run_script(compare(connection, true));
            compare(connection, false);
        });
    });
    return stored;
}

}  // namespace phantomdb::client
