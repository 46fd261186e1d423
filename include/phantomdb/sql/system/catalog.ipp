#include <phantomdb/catalog/comment_places.hpp>
#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/catalog/system_view.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/catalog/valueless_types.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/schema/reservable.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/table_places.hpp>
#include <phantomdb/sql/system/composite_types.hpp>
#include <phantomdb/sql/system/dependencies.hpp>
#include <phantomdb/sql/system/dependency_index.hpp>
#include <phantomdb/sql/system/function_rows.hpp>
#include <phantomdb/sql/system/indexes.hpp>
#include <phantomdb/sql/system/operators.hpp>
#include <phantomdb/sql/system/packed_types.hpp>
#include <phantomdb/sql/system/partitions.hpp>
#include <phantomdb/sql/system/planner_statistics.hpp>
#include <phantomdb/sql/system/policies.hpp>
#include <phantomdb/sql/system/progress.hpp>
#include <phantomdb/sql/system/routine_rows.hpp>
#include <phantomdb/sql/system/session_tables.hpp>
#include <phantomdb/sql/system/text_search.hpp>
#include <phantomdb/table/remote_counters.hpp>
#include <phantomdb/value/array.hpp>

namespace phantomdb::sql {

namespace {

using schema::pg_class_id;
using schema::pg_database_id;

/// Ordinals of columns as numbers of attributes, which begin at 1.
std::string attribute_numbers(type_id type, std::vector<std::int16_t> columns) {
    for (std::int16_t& column : columns) ++column;
    return make_array(type, columns);
}

std::optional<std::string> options_of_relation(schema::catalog const& catalog, schema::object_id id) {
    array_builder options(type_id::text);
    if (auto const table = catalog.table(id)) {
        std::vector<std::string> said = ddl::place_options(catalog, *table);
        if (table->feed.keep_seconds != 0 && table->filled_by == 0)
            said.push_back("keep_changes=" + std::to_string(table->feed.keep_seconds) + "s");
        if (said.empty()) return std::nullopt;
        for (std::string_view const option : said) options.add(datum{option});
        return options.take();
    }
    auto const view = catalog.view(id);
    if (!view || !(view->security_invoker || view->security_barrier || view->checks_rows != schema::check_option::none))
        return std::nullopt;
    if (view->security_barrier) options.add(datum{std::string_view("security_barrier=true")});
    if (view->security_invoker) options.add(datum{std::string_view("security_invoker=true")});
    if (view->checks_rows == schema::check_option::local) options.add(datum{std::string_view("check_option=local")});
    if (view->checks_rows == schema::check_option::cascaded)
        options.add(datum{std::string_view("check_option=cascaded")});
    return options.take();
}

std::optional<std::string> key_of_check(schema::table_descriptor const& table, schema::check_descriptor const& check) {
    auto const columns = columns_read_by(table, check.expression);
    return columns.empty() ? std::nullopt : std::optional(attribute_numbers(array_of(type_id::int2), columns));
}

// ---- names ----

void fill_namespace(system_rows& rows) {
    for (auto const& [id, schema] : rows.catalog.schemas()) {
        if (!rows.is_here(id)) continue;
        guarded_object const object = guarded_object_of(rows.catalog, *schema);
        rows.add(id, schema->name, object.owner, rows.privileges_of(object));
    }
}

void fill_class(system_rows& rows) {
    auto add = [&](schema::object_id id, std::string const& name, guarded_object const& object,
                   schema::object_id method, double tuples, bool has_index, std::string_view kind, std::size_t columns,
                   std::size_t checks, bool triggers, std::optional<std::string> const& options = {},
                   bool is_partition = false, bool has_children = false) {
        if (is_shown_as_view(id)) kind = "v";
        schema::object_id const row_type = kind == "c" ? id - 2
                                           : kind == "r" || kind == "p" || kind == "v" || kind == "m"
                                               ? schema::row_type_id(id)
                                               : 0;
        auto const table = rows.catalog.table(id);
        rows.add(id, name, object.schema, row_type, 0, object.owner, kind == "p" ? 0 : method,
                 kind == "p" || kind == "I" ? 0 : id, 0, 0, tuples, 0, 0, has_index, false,
                 persistence_in(rows.catalog, object.schema), kind, columns, checks, kind == "v" || kind == "m",
                 triggers, has_children, table && table->row_security.is_enabled,
                 table && table->row_security.is_forced, kind != "m" || table->populated,
                 kind == "r" || kind == "p" || kind == "m" ? "d" : "n", is_partition, 0, 0, 0,
                 kind == "i" || kind == "I" || kind == "c" ? std::nullopt : rows.privileges_of(object),
                 options ? options : options_of_relation(rows.catalog, id), partition_bound_text(rows, table.get()));
    };
    rows.each_table([&](schema::table_descriptor const& table) {
        double tuples = -1;
        if (table.id >= schema::first_user_id && rows.session.transaction()) {
            std::string from, to;
            schema::append_id(from, table.id);
            schema::append_id(to, table.id + 1);
            tuples = static_cast<double>(rows.session.transaction()->view().estimate(from, to));
        }
        bool triggers = !table.triggers.empty() || !table.foreign_keys.empty() || !table.referenced_by.empty();
        guarded_object const object = guarded_object_of(rows.catalog, table);
        add(table.id, table.name, object, method_of_table(table.method).id, tuples, !table.indexes.empty(),
            table.filled_by != 0     ? "m"
            : table.is_partitioned() ? "p"
                                     : "r",
            table.columns.size(),
            static_cast<std::size_t>(std::ranges::count_if(table.checks, [](auto const& one) { return !one.origin; })),
            triggers, {}, table.is_partition(), !table.children.empty());
        for (auto const& index : table.indexes) {
            add(index.id, index.name, object, method_of_index(table, index).id, tuples, false,
                table.is_partitioned() ? "I" : "i", index.keys.size() + index.included.size(), 0, false,
                index_options(schema::storage_parameters(index)), index.parent_index != 0,
                has_attached_indexes(rows.catalog, table, index.id));
        }
    });
    rows.each_view([&](schema::view_descriptor const& view) {
        add(view.id, view.name, guarded_object_of(rows.catalog, view), 0, -1, false, "v", view.columns.size(), 0,
            !view.triggers.empty());
    });
    rows.each_sequence([&](schema::sequence_descriptor const& sequence) {
        add(sequence.id, sequence.name, guarded_object_of(rows.catalog, sequence), 0, 1, false, "S", 3, 0, false);
    });
    each_composite(rows, [&](schema::type_descriptor const& type) {
        add(schema::relation_of_type(type.id), type.labels.name, guarded_object_of(rows.catalog, type), 0, -1, false,
            "c", type.attributes->size(), 0, false);
    });
}

bool has_own_default(schema::column_descriptor const& column) {
    return !column.default_expression.empty() && !column.default_of_domain;
}

std::optional<std::string> options_of_column(schema::table_descriptor const& table, std::size_t column) {
    if (!schema::is_reservable(table, column)) return std::nullopt;
    array_builder options(type_id::text);
    options.add(datum{std::string_view("reservable=on")});
    return options.take();
}

void fill_attribute(system_rows& rows) {
    auto add = [&](schema::object_id relation, std::size_t ordinal, schema::column_descriptor const& column,
                   bool has_default, std::ptrdiff_t parents = 0, std::optional<std::string> const& options = {}) {
        type_facts const& type = facts(column.type.id);
        type_id const plain = is_array(column.type.id) ? element_of(column.type.id) : column.type.id;
        bool adds_header = plain == type_id::varchar || plain == type_id::bpchar || plain == type_id::numeric;
        std::int32_t modifier = column.type.modifier < 0 || is_catalog_type(column.type.id) || column.domain != 0
                                    ? -1
                                    : column.type.modifier + (adds_header ? 4 : 0);
        char const* identity = column.generated == schema::generation::always_as_identity       ? "a"
                               : column.generated == schema::generation::by_default_as_identity ? "d"
                                                                                                : "";
        schema::object_id const shown_type = column.domain != 0 ? column.domain : oid_of(column.type);
        rows.add(relation, column.name, column.dropped ? 0u : shown_type, -1, type.size, ordinal + 1,
                 is_array(column.type.id) ? 1 : 0, -1, modifier, type.size > 0 && type.size <= 8, "i",
                 type.size < 0 ? "x" : "p", "", column.not_null, has_default, column.missing.has_value(), identity,
                 column.generated == schema::generation::always_stored ? "s" : "", column.dropped, column.is_local,
                 parents, type.category == 'S' || !column.collation.is_default() ? column.collation.id : 0,
                 column.grants.empty() ? std::nullopt : std::optional(privileges_array(column.grants, rows.catalog)),
                 options, nullptr, nullptr);
    };
    rows.each_table([&](schema::table_descriptor const& table) {
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            auto const& column = table.columns[i];
            bool identity = column.generated == schema::generation::always_as_identity ||
                            column.generated == schema::generation::by_default_as_identity;
            add(table.id, i, column, has_own_default(column) && !identity,
                schema::parents_with_column(rows.catalog, table, column.name), options_of_column(table, i));
        }
        for (auto const& index : table.indexes) {
            auto const columns = index_attributes(table, index);
            for (std::size_t i = 0; i < columns.size(); ++i)
                add(index.id, i, columns[i], false, 0, index_options(schema::class_options(index, i)));
        }
    });
    rows.each_view([&](schema::view_descriptor const& view) {
        for (std::size_t i = 0; i < view.columns.size(); ++i) add(view.id, i, view.columns[i], false);
    });
    each_composite(rows, [&](schema::type_descriptor const& type) {
        for (std::size_t i = 0; i < type.attributes->size(); ++i)
            add(schema::relation_of_type(type.id), i, (*type.attributes)[i], false);
    });
}

constexpr std::uint32_t domain_in = 2597;  // the function of this name

void add_domain(system_rows& rows, schema::type_descriptor const& domain) {
    schema::column_descriptor const& value = domain.domain->value;
    type_facts const& base = facts(value.type.id);
    schema::object_id const over = domain.domain->over;
    type_id const plain = is_array(value.type.id) ? element_of(value.type.id) : value.type.id;
    bool const adds_header = plain == type_id::varchar || plain == type_id::bpchar || plain == type_id::numeric;
    bool const has_modifier = value.type.modifier >= 0 && !is_catalog_type(value.type.id) && over == 0;
    std::string const said = default_text(rows.catalog, value, rows.visibility());
    nullable_datum shown_default;
    if (!said.empty()) shown_default = nullable_datum{datum{std::string_view{said}}};
    rows.add(domain.id, domain.labels.name, domain.schema, owner_of(rows.catalog, domain), base.size,
             base.size > 0 && base.size <= 8, "d", std::string(1, base.category), false, true,
             plain == type_id::box ? ";" : ",", 0, 0, is_array(value.type.id) ? 0 : domain.id + 1, domain_in,
             value_function_of(is_array(value.type.id) ? "array" : std::string(base.pg_name), "out"), value.not_null,
             over != 0 ? over : oid_of(value.type), has_modifier ? value.type.modifier + (adds_header ? 4 : 0) : -1,
             is_array(value.type.id) ? 1 : 0, base.category == 'S' ? value.collation.id : 0, shown_default,
             rows.privileges_of(guarded_object_of(rows.catalog, domain)));
}

void fill_type(system_rows& rows) {
    name_space const names = rows.session.names();
    for (int i = 0; i < type_count; ++i) {
        if (!rows.may_want_type(type_table[i].oid, type_table[i].array_oid, type_table[i].pg_name)) continue;
        schema::object_id const home = schema_of_built_in_type(names, static_cast<type_id>(i));
        if (home == 0) continue;
        type_facts type = type_table[i];
        if (is_catalog_type(static_cast<type_id>(i))) type.category = 'P';
        bool pseudo = type.category == 'P' || type.category == 'X';
        bool preferred = type.pg_name == "bool" || type.pg_name == "text" || type.pg_name == "float8" ||
                         type.pg_name == "timestamptz" || type.pg_name == "interval" || type.pg_name == "oid";
        auto add = [&](std::uint32_t oid, std::string const& name, int size, char category, std::uint32_t element,
                       std::uint32_t array) {
            std::string const functions = name.starts_with('_') ? "array" : name;
            rows.add(oid, name, home, postgres_role, size, size > 0 && size <= 8,
                     pseudo ? "p" : kind_of_built_in_type(oid), std::string(1, category), preferred && element == 0,
                     true, type.pg_name == "box" ? ";" : ",", 0, element, array, value_function_of(functions, "in"),
                     value_function_of(functions, "out"), false, 0, -1, 0, category == 'S' ? 100 : 0, nullptr, nullptr);
        };
        type_id const element = element_of(static_cast<type_id>(i));
        add(type.oid, std::string(type.pg_name), type.size, type.category,
            element == type_id::unknown ? 0 : facts(element).oid, type.array_oid);
        if (type.array_oid != 0) add(type.array_oid, "_" + std::string(type.pg_name), -1, 'A', type.oid, 0);
    }
    for (valueless_type const& type : types_without_values) {
        rows.add(type.oid, type.pg_name, schema::pg_catalog_id, postgres_role, type.size,
                 type.size > 0 && type.size <= 8, type.category == 'P' ? "p" : "b", std::string(1, type.category),
                 false, true, ",", 0, 0, 0, 0, 0, false, 0, -1, 0, 0);
    }
    array_type_names const arrays(rows.catalog);
    add_composite_types(rows, arrays);
    for (auto const& [id, type] : rows.catalog.types()) {
        if (!rows.is_here(type->schema) || type->attributes) continue;
        if (type->domain) {
            add_domain(rows, *type);
            continue;
        }
        std::string const family = !type->range ? "enum" : type->range->is_multirange ? "multirange" : "range";
        rows.add(id, type->labels.name, type->schema, owner_of(rows.catalog, *type), type->range ? -1 : 4, !type->range,
                 family.substr(0, 1), type->range ? "R" : "E", false, true, ",", 0, 0, id + 1,
                 value_function_of(family, "in"), value_function_of(family, "out"), false, 0, -1, 0, 0, nullptr,
                 rows.privileges_of(guarded_object_of(rows.catalog, *type)));
        rows.add(id + 1, arrays.name_for(id, type->schema, type->labels.name), type->schema,
                 owner_of(rows.catalog, *type), -1, false, "b", "A", false, true, ",", 0, id, 0,
                 value_function_of("array", "in"), value_function_of("array", "out"), false, 0, -1, 0, 0, nullptr,
                 nullptr);
    }
}

void fill_enum(system_rows& rows) {
    for (auto const& [id, type] : rows.catalog.types()) {
        if (!rows.is_here(type->schema)) continue;
        double order = 0;
        for (auto const& label : type->labels.labels) rows.add(derived_id(id, label.name), id, ++order, label.name);
    }
}

// ---- keys and constraints ----

std::string_view action_letter(schema::referential_action action) {
    switch (action) {
        case schema::referential_action::restrict_: return "r";
        case schema::referential_action::cascade: return "c";
        case schema::referential_action::set_null: return "n";
        case schema::referential_action::set_default: return "d";
        case schema::referential_action::no_action: break;
    }
    return "a";
}

void fill_constraint(system_rows& rows) {
    constexpr std::size_t confrelid = 11;
    if (rows.key() != nullptr && rows.key()->value.i == 0 && rows.key()->column == confrelid) rows.visit_all();
    rows.follow_key(confrelid, &schema::table_descriptor::referenced_by);
    add_trigger_constraints(rows);
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& index : table.indexes) {
            if (!index.constraint) continue;
            schema::object_id const parent = parent_constraint(rows.catalog, table, index);
            rows.add(derived_id(table.id, index.name), index.name, table.schema,
                     index.is_primary_constraint() ? "p"
                     : index.is_exclusion()        ? "x"
                                                   : "u",
                     index.deferrable, index.initially_deferred, true, table.id, 0, index.id, parent, 0, " ", " ", " ",
                     parent == 0, parent == 0 ? 0 : 1, parent == 0,
                     attribute_numbers(array_of(type_id::int2), columns_of(index)), nullptr, nullptr);
        }
        for (auto const& check : table.checks) {
            if (check.origin) continue;
            rows.add(derived_id(table.id, check.name), check.name, table.schema, "c", false, false, check.validated,
                     table.id, 0, 0, 0, 0, " ", " ", " ", check.is_local,
                     schema::parents_with_check(rows.catalog, table, check.name), check.no_inherit,
                     key_of_check(table, check), nullptr, rule_text(rows.catalog, check.expression, rows.visibility()));
        }
        for (auto const& key : table.foreign_keys) {
            auto const target = rows.catalog.table(key.referenced_table);
            auto const* const behind = target ? schema::target_index(*target, key) : nullptr;
            rows.add(derived_id(table.id, key.name), key.name, table.schema, "f", key.deferrable,
                     key.initially_deferred, key.validated, table.id, 0, behind ? behind->id : 0,
                     parent_constraint(table, key), key.referenced_table, action_letter(key.on_update),
                     action_letter(key.on_delete), key.match_full ? "f" : "s", key.parent_key.empty(),
                     key.parent_key.empty() ? 0 : 1, key.parent_key.empty() && !table.is_partitioned(),
                     attribute_numbers(array_of(type_id::int2), key.columns),
                     attribute_numbers(array_of(type_id::int2), key.referenced_columns), nullptr);
        }
    });
    for (auto const& [id, type] : rows.catalog.types()) {
        if (!type->domain || !rows.is_here(type->schema)) continue;
        for (auto const& check : type->domain->checks) {
            rows.add(derived_id(id, check.name), check.name, type->schema, "c", false, false, check.validated, 0, id, 0,
                     0, 0, " ", " ", " ", true, 0, false, nullptr, nullptr,
                     rule_text(rows.catalog, check.expression, rows.visibility()));
        }
    }
}

void fill_inherits(system_rows& rows) {
    constexpr std::size_t inhparent = 1;
    rows.follow_key(inhparent, &schema::table_descriptor::children);
    rows.each_table([&](schema::table_descriptor const& table) {
        for (std::size_t i = 0; i < table.parents.size(); ++i) rows.add(table.id, table.parents[i], i + 1, false);
        for (auto const& index : table.indexes) {
            if (index.parent_index != 0) rows.add(index.id, index.parent_index, 1, false);
        }
    });
}

void fill_attrdef(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            auto const& column = table.columns[i];
            bool identity = column.generated == schema::generation::always_as_identity ||
                            column.generated == schema::generation::by_default_as_identity;
            if (!has_own_default(column) || identity) continue;
            rows.add(derived_id(table.id, column.name), table.id, i + 1,
                     default_text(rows.catalog, column, rows.visibility()));
        }
    });
}

void fill_depend(system_rows& rows) {
    if (rows.key() != nullptr) return dependency_index::of(rows.session, fill_depend).add_matches(rows);
    dependency_rows(rows).add_all();
    add_routine_dependencies(rows);
    add_operator_dependencies(rows);
    add_text_search_dependencies(rows);
}

void fill_rewrite(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (auto const view = rows.catalog.view(table.filled_by))
            rows.add(rule_id_of(*view), "_RETURN", table.id, "1", "O", true);
    });
    rows.each_view(
        [&](schema::view_descriptor const& view) { rows.add(rule_id_of(view), "_RETURN", view.id, "1", "O", true); });
}

void fill_description(system_rows& rows) {
    each_description(
        rows.catalog, rows.session.database,
        [&](schema::comment_address const& address, std::string const& comment) {
            rows.add(address.object, address.system_table, address.column, comment);
        },
        rows.relations());
}

void fill_shdescription(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        if (!role->comment.empty()) rows.add(id, schema::pg_authid_id, role->comment);
    }
    for (auto const& [id, database] : rows.catalog.databases()) {
        if (!database->comment.empty()) rows.add(id, pg_database_id, database->comment);
    }
}

void fill_sequence(system_rows& rows) {
    rows.each_sequence([&](schema::sequence_descriptor const& one) {
        rows.add(one.id, facts(one.type).oid, one.start, one.increment, one.maximum, one.minimum, one.cache, one.cycle);
    });
}

void fill_pg_sequences(system_rows& rows) {
    rows.each_sequence([&](schema::sequence_descriptor const& one) {
        auto state = rows.session.sequences().now(one);
        nullable_datum last;
        if (state.is_called) last = nullable_datum{datum{state.last_value}};
        rows.add(one.schema_name, one.name, rows.owner_name(one), facts(one.type).oid, one.start, one.minimum,
                 one.maximum, one.increment, one.cycle, one.cache, last);
    });
}

// ---- databases, roles, sessions ----

void fill_database(system_rows& rows) {
    std::vector<std::pair<schema::object_id, schema::database_descriptor const*>> databases;
    for (auto const& [id, one] : rows.catalog.databases())  // clients that take the first row expect postgres
        databases.emplace(one->name == "postgres" ? databases.begin() : databases.end(), id, one.get());
    for (auto const& [id, one] : databases) {
        guarded_object const object = guarded_object_of(rows.catalog, *one);
        auto const& order = one->collation;
        std::string const locale = order.of_icu || order.locale.empty() ? "C" : order.locale;
        rows.add(id, one->name, object.owner, 6, order.of_icu ? "i" : "c", one->is_template, one->allows_connections,
                 one->connection_limit, 1663, locale, locale, order.of_icu ? std::optional(order.locale) : std::nullopt,
                 nullptr, rows.privileges_of(object));
    }
}

/// What ALTER DEFAULT PRIVILEGES has said in this database.
void fill_default_acl(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        for (schema::default_privileges const& one : role->defaults) {
            if (one.database != rows.session.database) continue;
            rows.add(derived_id(id, std::string(1, one.kind) + std::to_string(one.schema)), id, one.schema,
                     std::string(1, one.kind), privileges_array(one.grants, rows.catalog));
        }
    }
}

nullable_datum end_of_password(schema::role_descriptor const& role) {
    return role.valid_until ? nullable_datum{datum{*role.valid_until}} : nullable_datum{};
}

void fill_roles(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        rows.add(role->name, role->superuser, role->inherits, role->creates_roles, role->creates_databases,
                 role->can_login, role->replicates, role->connection_limit, "********", end_of_password(*role),
                 role->bypasses_row_security, settings_array(role->settings), id);
    }
}

/// With the verifiers of the passwords, so that roles can be taken elsewhere.
void fill_authid(system_rows& rows) {
    if (!rows.session.is_superuser())
        throw error(errc::insufficient_privilege, "permission denied for table pg_authid");
    for (auto const& [id, role] : rows.catalog.roles()) {
        nullable_datum password;
        if (!role->password.empty()) password = datum{std::string_view(role->password)};
        rows.add(id, role->name, role->superuser, role->inherits, role->creates_roles, role->creates_databases,
                 role->can_login, role->replicates, role->bypasses_row_security, role->connection_limit, password,
                 end_of_password(*role));
    }
}

void fill_auth_members(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        for (auto const& one : role->member_of) rows.add(one.role, id, one.grantor, one.admin);
    }
}

void fill_user(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        if (!role->can_login) continue;
        rows.add(role->name, id, role->creates_databases, role->superuser, role->replicates,
                 role->bypasses_row_security, "********", end_of_password(*role), settings_array(role->settings));
    }
}

void fill_settings(system_rows& rows) {
    static constexpr char const* kinds[] = {"bool", "integer", "real", "string", "enum"};
    static constexpr char const* contexts[] = {"internal", "postmaster", "sighup", "superuser", "user"};
    static constexpr char const* sources[] = {"default", "configuration file", "command line", "database",
                                              "user",    "database user",      "client",       "override",
                                              "session"};
    auto some = [](std::string_view text) { return text.empty() ? nullable_datum{} : nullable_datum{datum{text}}; };
    bool const reads_all = reads_all_settings(rows.catalog, rows.session.role);
    for (auto const& one : setting_definitions()) {
        if (!reads_all && is_restricted_setting(one.name)) continue;
        if (one.name == "role" || one.name == "session_authorization") continue;  // SHOW has them
        auto const held = rows.session.settings.describe(one.name);
        std::string least, most, choices;
        if (one.kind == setting_kind::integer || one.kind == setting_kind::real) {
            bool real = one.kind == setting_kind::real;
            least = std::to_string(one.minimum);
            most = one.is_bounded() ? std::to_string(one.maximum) : real ? "1.79769e+308" : std::to_string(INT32_MAX);
        }
        if (one.kind == setting_kind::choice) {
            array_builder words(type_id::text);
            for (std::string_view rest = one.choices; !rest.empty();) {
                std::string_view const word = rest.substr(0, rest.find(','));
                words.add(datum{word});
                rest.remove_prefix(std::min(rest.size(), word.size() + 1));
            }
            choices = words.take();
        }
        nullable_datum line;
        if (reads_all && held.line > 0) line = datum{std::int64_t{held.line}};
        std::string const now = is_transaction_mode(one.name) ? shown_setting(rows.session, one.name) : held.now;
        rows.add(one.name, now, some(one.unit), one.category, one.description, nullptr,
                 contexts[static_cast<int>(one.context)], kinds[static_cast<int>(one.kind)],
                 sources[static_cast<int>(held.source)], some(least), some(most), some(choices), one.initial,
                 held.reset, reads_all ? some(held.file) : nullable_datum{}, line, held.pending_restart);
    }
}

void fill_file_settings(system_rows& rows) {
    if (!rows.session.is_superuser())
        throw error(errc::insufficient_privilege, "permission denied for view pg_file_settings");
    std::int64_t number = 0;
    auto some = [](std::string_view text) { return text.empty() ? nullable_datum{} : nullable_datum{datum{text}}; };
    auto const held = rows.session.shared.configuration.now();
    for (auto const& line : held->lines) {
        rows.add(line.file, line.line, ++number, some(line.name), some(line.value), line.applied, some(line.problem));
    }
}

/// Simple queries by session: how many found their statement compiled, and how many did not.
void fill_statement_cache(system_rows& rows) {
    std::lock_guard hold(rows.session.shared.sessions_mutex);
    for (auto const& [number, one] : rows.session.shared.sessions) {
        rows.add(number, static_cast<std::int64_t>(one.core->client.cache_hits.load(std::memory_order_relaxed)),
                 static_cast<std::int64_t>(one.core->client.cache_misses.load(std::memory_order_relaxed)));
    }
}

// ---- what shows the same in another order ----

void fill_pg_tables(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (is_shown_as_view(table.id) || table.filled_by != 0) return;
        rows.add(table.schema_name, table.name, rows.owner_name(table), nullptr, !table.indexes.empty(), false,
                 !table.triggers.empty() || !table.foreign_keys.empty() || !table.referenced_by.empty(),
                 table.row_security.is_enabled);
    });
}

void fill_indexes(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& index : table.indexes) {
            rows.add(table.schema_name, table.name, index.name, nullptr, shown_index(rows.session, table, index));
        }
    });
}

void fill_matviews(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (auto const view = rows.catalog.view(table.filled_by)) {
            rows.add(table.schema_name, table.name, rows.owner_name(table), nullptr, !table.indexes.empty(),
                     table.populated, view->query + ";");
        }
    });
}

void fill_am(system_rows& rows) {
    for (access_method const& one : access_methods) {
        rows.add(one.id, one.name, one.handler, one.of_tables ? "t" : "i");
    }
    bool const has_bloom = std::ranges::count(extensions_of(rows.catalog, rows.session.database), "bloom",
                                              &schema::extension_descriptor::name) > 0;
    for (access_method const& one : index_methods) {
        if (has_bloom || one.name != "bloom") rows.add(one.id, one.name, one.handler, "i");
    }
}

void fill_tablespace(system_rows& rows) {
    rows.add(1663, "pg_default", postgres_role, nullptr, nullptr);
    rows.add(1664, "pg_global", postgres_role, nullptr, nullptr);
}

}  // namespace

std::vector<system_table> const& pg_catalog_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_PG_CATALOG_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
