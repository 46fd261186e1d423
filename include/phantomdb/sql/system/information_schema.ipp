#include <phantomdb/database/catalog/role_rights.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/system/rows.hpp>
#include <phantomdb/value/modifier.hpp>

#include <boost/algorithm/string/case_conv.hpp>

namespace phantomdb::sql {

namespace {

/// Without the schema of PhantomDB's own functions: programs that drop all that is the user's ask here.
void fill_schemata(system_rows& rows) {
    for (auto const& [id, schema] : rows.catalog.schemas()) {
        if (rows.is_here(id) && id != schema::phantom_id)
            rows.add(rows.session.options.database, schema->name, rows.owner_name(*schema));
    }
}

void fill_tables(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!rows.concerns_session(table) || table.filled_by != 0) return;
        bool system = table.id < schema::first_user_id;
        rows.add(database, table.schema_name, table.name, "BASE TABLE", system ? "NO" : "YES", "NO", nullptr);
    });
    rows.each_view([&](schema::view_descriptor const& view) {
        if (rows.concerns_session(view)) rows.add(database, view.schema_name, view.name, "VIEW", "NO", "NO", nullptr);
    });
}

void add_column(system_rows& rows, std::string const& schema, std::string const& relation, std::size_t ordinal,
                schema::column_descriptor const& column, bool updatable) {
    type_facts const& type = facts(column.type.id);
    nullable_datum length, octets, precision, radix, scale, time_precision;
    auto number = [](std::int64_t value) { return nullable_datum{datum{value}}; };
    constexpr std::int64_t longest = 1073741824;
    type_id id = column.type.id;
    if (id == type_id::varchar || id == type_id::bpchar || id == type_id::text) {
        if (column.type.modifier >= 0) length = number(column.type.modifier);
        octets = number(column.type.modifier >= 0 ? column.type.modifier * std::int64_t{4} : longest);
    }
    if (type.category == 'V' && column.type.modifier >= 0) length = number(column.type.modifier);
    if (is_integer(id)) precision = number(type.size * 8), radix = number(2), scale = number(0);
    if (id == type_id::float4 || id == type_id::float8)
        precision = number(id == type_id::float4 ? 24 : 53), radix = number(2);
    if (id == type_id::numeric) {
        radix = number(10);
        if (column.type.modifier >= 0) {
            precision = number(numeric_precision(column.type));
            scale = number(numeric_scale(column.type));
        }
    }
    if (id == type_id::date) time_precision = number(0);
    if (id == type_id::time || id == type_id::timetz || id == type_id::timestamp || id == type_id::timestamptz) {
        time_precision = number(column.type.modifier >= 0 ? column.type.modifier : 6);
    }
    std::string interval_type;  // YEAR TO MONTH
    if (id == type_id::interval) {
        auto const fields = interval_fields::of(column.type.modifier);
        time_precision = number(fields.digits < 0 ? 6 : fields.digits);
        if (!fields.words().empty())
            interval_type = boost::algorithm::to_upper_copy(name_of(column.type).substr(type.name.size() + 1));
    }
    nullable_datum shown_interval_type;
    if (!interval_type.empty()) shown_interval_type = nullable_datum{datum{std::string_view{interval_type}}};
    bool identity = column.generated == schema::generation::always_as_identity ||
                    column.generated == schema::generation::by_default_as_identity;
    bool stored = column.generated == schema::generation::always_stored;
    std::string const text =
        column.default_of_domain ? std::string() : default_text(rows.catalog, column, rows.visibility());
    nullable_datum default_value, generated, identity_way;
    if (!text.empty() && !identity && !stored) default_value = nullable_datum{datum{std::string_view{text}}};
    if (stored) generated = nullable_datum{datum{std::string_view{text}}};
    if (identity) {
        bool always = column.generated == schema::generation::always_as_identity;
        identity_way = nullable_datum{datum{always ? std::string_view("ALWAYS") : std::string_view("BY DEFAULT")}};
    }
    std::string_view shown_type = type.name, type_schema = "pg_catalog";
    std::string type_name(type.pg_name);
    if (is_array(id)) shown_type = "ARRAY";
    auto const made =
        is_enumerated(id) ? rows.catalog.type(static_cast<schema::object_id>(column.type.modifier)) : nullptr;
    if (made) {
        if (!is_array(id)) shown_type = "USER-DEFINED";
        type_schema = made->schema_name;
        type_name = (is_array(id) ? "_" : "") + made->labels.name;
    }
    nullable_datum domain_database, domain_schema, domain_name;
    auto const domain = rows.catalog.type(column.domain);
    bool is_never_null = column.not_null;
    if (auto const below = domain ? rows.catalog.type(domain->domain->over) : nullptr) {
        shown_type = "USER-DEFINED";
        type_schema = below->schema_name;
        type_name = below->labels.name;
    }
    if (domain) {
        domain_database = nullable_datum{datum{std::string_view{rows.session.options.database}}};
        domain_schema = nullable_datum{datum{std::string_view{domain->schema_name}}};
        domain_name = nullable_datum{datum{std::string_view{domain->labels.name}}};
        is_never_null = is_never_null || domain->domain->value.not_null;
    }
    rows.add(rows.session.options.database, schema, relation, column.name, ordinal + 1, default_value,
             is_never_null ? "NO" : "YES", shown_type, length, octets, precision, radix, scale, time_precision,
             shown_interval_type, domain_database, domain_schema, domain_name, rows.session.options.database,
             type_schema, type_name, identity ? "YES" : "NO", identity_way, stored ? "ALWAYS" : "NEVER", generated,
             updatable ? "YES" : "NO");
}

void fill_columns(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!rows.concerns_session(table) || table.filled_by != 0) return;
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            if (!table.columns[i].dropped) {
                add_column(rows, table.schema_name, table.name, i, table.columns[i], table.id >= schema::first_user_id);
            }
        }
    });
    rows.each_view([&](schema::view_descriptor const& view) {
        if (!rows.concerns_session(view)) return;
        for (std::size_t i = 0; i < view.columns.size(); ++i)
            add_column(rows, view.schema_name, view.name, i, view.columns[i], false);
    });
}

void fill_table_constraints(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        auto add = [&](std::string const& name, std::string_view type, bool deferrable, bool deferred) {
            rows.add(database, table.schema_name, name, database, table.schema_name, table.name, type,
                     deferrable ? "YES" : "NO", deferred ? "YES" : "NO", "YES");
        };
        for (auto const& index : table.indexes) {
            if (index.constraint) add(index.name, index.primary ? "PRIMARY KEY" : "UNIQUE", false, false);
        }
        for (auto const& key : table.foreign_keys) add(key.name, "FOREIGN KEY", key.deferrable, key.initially_deferred);
        for (auto const& check : table.checks) {
            if (!check.origin) add(check.name, "CHECK", false, false);
        }
        if (table.id < schema::first_user_id) return;
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            if (!table.columns[i].not_null || table.columns[i].dropped) continue;
            add(std::to_string(table.schema) + "_" + std::to_string(table.id) + "_" + std::to_string(i + 1) +
                    "_not_null",
                "CHECK", false, false);
        }
    });
}

void fill_key_column_usage(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        auto add = [&](std::string const& name, std::int16_t column, std::size_t position, nullable_datum in_unique) {
            rows.add(database, table.schema_name, name, database, table.schema_name, table.name,
                     table.columns[static_cast<std::size_t>(column)].name, position + 1, in_unique);
        };
        for (auto const& index : table.indexes) {
            if (!index.constraint) continue;
            for (std::size_t i = 0; i < index.keys.size(); ++i) add(index.name, index.keys[i].column, i, {});
        }
        for (auto const& key : table.foreign_keys) {
            for (std::size_t i = 0; i < key.columns.size(); ++i) {
                add(key.name, key.columns[i], i, nullable_datum{datum{static_cast<std::int64_t>(i + 1)}});
            }
        }
    });
}

void fill_constraint_column_usage(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        auto add = [&](schema::table_descriptor const& of, std::int16_t column, std::string const& name) {
            rows.add(database, of.schema_name, of.name, of.columns[static_cast<std::size_t>(column)].name, database,
                     table.schema_name, name);
        };
        for (auto const& index : table.indexes) {
            if (!index.constraint) continue;
            for (auto const& part : index.keys) add(table, part.column, index.name);
        }
        for (auto const& key : table.foreign_keys) {
            auto target = rows.catalog.table(key.referenced_table);
            for (std::int16_t column : key.referenced_columns) add(*target, column, key.name);
        }
    });
}

void fill_referential_constraints(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& key : table.foreign_keys) {
            auto target = rows.catalog.table(key.referenced_table);
            auto const* const behind = schema::target_index(*target, key);
            rows.add(database, table.schema_name, key.name, database, target->schema_name,
                     behind ? behind->name : std::string(), "NONE", action_text(key.on_update),
                     action_text(key.on_delete));
        }
    });
}

void fill_views(system_rows& rows) {
    rows.each_view([&](schema::view_descriptor const& view) {
        rows.add(rows.session.options.database, view.schema_name, view.name, view.query + ";", "NONE", "NO", "NO");
    });
}

void fill_sequences(system_rows& rows) {
    rows.each_sequence([&](schema::sequence_descriptor const& one) {
        rows.add(rows.session.options.database, one.schema_name, one.name, facts(one.type).name,
                 facts(one.type).size * 8, 2, 0, std::to_string(one.start), std::to_string(one.minimum),
                 std::to_string(one.maximum), std::to_string(one.increment), one.cycle ? "YES" : "NO");
    });
}

template <class Visit>
void each_domain(system_rows& rows, Visit const& visit) {
    for (auto const& [id, type] : rows.catalog.types()) {
        if (type->domain && rows.is_here(type->schema)) visit(*type);
    }
}

void fill_domains(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    each_domain(rows, [&](schema::type_descriptor const& domain) {
        schema::column_descriptor const& value = domain.domain->value;
        std::string const said = default_text(rows.catalog, value, rows.visibility());
        nullable_datum shown_default, length;
        if (!said.empty()) shown_default = nullable_datum{datum{std::string_view{said}}};
        bool const is_limited = is_string(value.type.id) && value.type.modifier >= 0;
        if (is_limited) length = nullable_datum{datum{std::int64_t{value.type.modifier}}};
        type_facts const& type = facts(value.type.id);
        bool const is_label = is_enumerated(value.type.id);
        auto const below = rows.catalog.type(domain.domain->over != 0 ? domain.domain->over
                                             : is_label ? static_cast<schema::object_id>(value.type.modifier)
                                                        : 0);
        std::string_view const shown_type = below ? "USER-DEFINED" : is_array(value.type.id) ? "ARRAY" : type.name;
        rows.add(database, domain.schema_name, domain.labels.name, shown_type, length, shown_default, database,
                 below ? std::string_view(below->schema_name) : "pg_catalog",
                 below ? std::string_view(below->labels.name) : type.pg_name);
    });
}

void fill_domain_constraints(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    each_domain(rows, [&](schema::type_descriptor const& domain) {
        for (auto const& check : domain.domain->checks)
            rows.add(database, domain.schema_name, check.name, database, domain.schema_name, domain.labels.name, "NO",
                     "NO");
    });
}

void fill_check_constraints(system_rows& rows) {
    std::string const& database = rows.session.options.database;
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& check : table.checks) {
            if (check.origin) continue;
            rows.add(database, table.schema_name, check.name,
                     "((" + rule_text(rows.catalog, check.expression, rows.visibility()) + "))");
        }
    });
    each_domain(rows, [&](schema::type_descriptor const& domain) {
        for (auto const& check : domain.domain->checks)
            rows.add(database, domain.schema_name, check.name,
                     "((" + rule_text(rows.catalog, check.expression, rows.visibility()) + "))");
    });
}

// ---- privileges ----

/// What one role granted to another on a relation, a right at a time, where the session's role has to do with it.
template <class Show>
void each_right(system_rows& rows, guarded_object const& object, privilege_list const& list, bool also_of_public,
                Show const& show) {
    schema::catalog const& catalog = rows.catalog;
    for (schema::privilege_grant const& one : list) {
        bool const concerns = acts_for(catalog, rows.session.role, one.grantor) ||
                              (one.grantee == 0 ? also_of_public : acts_for(catalog, rows.session.role, one.grantee));
        if (!concerns) continue;
        bool const is_owner = one.grantee != 0 && acts_for(catalog, one.grantee, object.owner);
        for (schema::right_facts const& each : schema::right_table) {
            if ((one.rights & each.right) == 0) continue;
            show(rows.role_name(one.grantor), one.grantee == 0 ? "PUBLIC" : rows.role_name(one.grantee), each,
                 is_owner || (one.grantable & each.right) != 0 ? "YES" : "NO");
        }
    }
}

void add_table_privileges(system_rows& rows, bool also_of_public) {
    auto const add = [&](auto const& relation) {
        guarded_object const object = guarded_object_of(rows.catalog, relation);
        each_right(rows, object, object.privileges, also_of_public,
                   [&](std::string const& grantor, std::string const& grantee, schema::right_facts const& right,
                       char const* grantable) {
                       rows.add(grantor, grantee, rows.session.options.database, relation.schema_name, relation.name,
                                right.word, grantable, right.right == schema::rights::select ? "YES" : "NO");
                   });
    };
    rows.each_table(add);
    rows.each_view(add);
}

void fill_table_privileges(system_rows& rows) { add_table_privileges(rows, true); }
void fill_role_table_grants(system_rows& rows) { add_table_privileges(rows, false); }

/// Rights on a table are rights on each of its columns.
void fill_column_privileges(system_rows& rows) {
    auto const add = [&](auto const& relation) {
        guarded_object const object = guarded_object_of(rows.catalog, relation);
        for (schema::column_descriptor const& column : relation.columns) {
            if (column.dropped) continue;
            privilege_list list = object.privileges;
            for (auto& one : list) one.rights &= schema::rights::of_columns;
            for (auto const& one : column.grants) grant_rights(list, one, object.owner, rows.catalog);
            each_right(rows, object, list, true,
                       [&](std::string const& grantor, std::string const& grantee, schema::right_facts const& right,
                           char const* grantable) {
                           rows.add(grantor, grantee, rows.session.options.database, relation.schema_name,
                                    relation.name, column.name, right.word, grantable);
                       });
        }
    };
    rows.each_table(add);
    rows.each_view(add);
}

void fill_enabled_roles(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        if (acts_for(rows.catalog, rows.session.role, id)) rows.add(role->name);
    }
}

}  // namespace

std::vector<system_table> const& information_schema_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_INFORMATION_SCHEMA_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
