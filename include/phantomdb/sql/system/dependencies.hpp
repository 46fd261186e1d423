/// @file Defines `dependency_rows`, which fills pg_depend. Private to the library.
///
/// Parses every stored expression and binds every view of the database (expression_uses.hpp).
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/define/index_configurations.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/standard_body.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

inline constexpr schema::object_id pg_attrdef_id = 2604, pg_constraint_id = 2606, pg_rewrite_id = 2618;

/// PostgreSQL keeps the query of a view as a rule, and it is the rule that depends on tables.
inline schema::object_id rule_id_of(schema::view_descriptor const& view) { return derived_id(view.id, "_RETURN"); }

class dependency_rows {
public:
    explicit dependency_rows(system_rows& rows)
        : rows_(rows), names_(rows.session.names()), extensions_(extensions_of(rows.catalog, names_.database)) {}

    void add_all() {
        add_extensions();
        add_collations();
        schema::each_head(rows_.catalog, [&](schema::object_head const& head) {
            if (head.id < schema::first_user_id || !rows_.is_here(head.schema)) return;
            add({head.terms.system_table, head.id}, {schema::pg_namespace_id, head.schema}, normal);
            if (auto const table = rows_.catalog.table(head.id)) add_table(*table);
            if (auto const view = rows_.catalog.view(head.id)) add_view(*view);
            if (auto const sequence = rows_.catalog.sequence(head.id)) add_sequence(*sequence);
            if (auto const type = rows_.catalog.type(head.id)) add_type(*type);
            if (auto const entry = rows_.catalog.get<schema::routine_descriptor>(head.id)) add_body(*entry);
        });
    }

private:
    /// `deptype`: it is dropped by CASCADE; along with the other; only with the other.
    static constexpr char const *normal = "n", *automatic = "a", *internal = "i";

    static constexpr schema::object_id table_of_collations = 3456;

    struct address {
        schema::object_id system_table = 0, id = 0;
        int column = -1;  ///< its ordinal; -1: the whole
    };
    static address relation_at(schema::object_id id, int column = -1) { return {schema::pg_class_id, id, column}; }
    static address constraint_at(schema::object_id of, std::string const& name) {
        return {pg_constraint_id, derived_id(of, name)};
    }

    void add(address user, address used, char const* how) {
        rows_.add(user.system_table, user.id, user.column + 1, used.system_table, used.id, used.column + 1, how);
    }
    void add_type_use(address user, sql_type type, schema::object_id domain) {
        if (domain != 0) add(user, {schema::pg_type_id, domain}, normal);
        else if (oid_of(type) >= schema::first_user_id || extension_of_type(names_, type.id))
            add(user, {schema::pg_type_id, oid_of(type)}, normal);
    }

    void add_collation_use(address user, schema::collation_descriptor const& collation) {
        if (collations_.contains(collation.id)) add(user, {table_of_collations, collation.id}, normal);
    }

    /// Without routines: sql/system/routine_rows.hpp adds the very overloads that are called.
    void add_uses(address user, expression_uses const& uses) {
        for (auto const& [system_table, id] : uses.objects) {
            if (system_table != schema::pg_proc_id) add(user, {system_table, id}, normal);
        }
        for (auto const& extension : extensions_) {
            if (uses.extensions.contains(extension.name)) add(user, {pg_extension_id, extension.id}, normal);
        }
    }

    void add_extensions() {
        for (auto const& extension : extensions_) {
            if (extension.schema != schema::pg_catalog_id)
                add({pg_extension_id, extension.id}, {schema::pg_namespace_id, extension.schema}, normal);
            for (type_facts const& type : type_table) {
                if (extension_with(type.pg_name) != extension.name) continue;
                address const member{schema::pg_type_id, type.oid};
                add(member, {pg_extension_id, extension.id}, "e");
                add({schema::pg_type_id, type.array_oid}, member, internal);
            }
        }
    }

    void add_collations() {
        for (auto const& [id, home] : rows_.catalog.schemas()) {
            if (!rows_.is_here(id)) continue;
            for (auto const& collation : home->collations) {
                collations_.insert(collation.id);
                add({table_of_collations, collation.id}, {schema::pg_namespace_id, id}, normal);
            }
        }
    }

    void add_row_type(schema::object_id of) {
        address const type{schema::pg_type_id, schema::row_type_id(of)};
        add(type, relation_at(of), internal);
        add({schema::pg_type_id, type.id + 1}, type, internal);
    }

    void add_body(schema::routine_descriptor const& entry) {
        address const user{schema::pg_proc_id, entry.id};
        for (auto const& parameter : entry.parameters)
            add_uses(user, uses_of_expression(names_, parameter.default_expression));
        if (entry.body_path.empty()) return;
        standard_body const body(names_, entry);
        for (auto const& [system_table, id] : body.uses().objects) add(user, {system_table, id}, normal);
    }

    void add_columns(schema::object_id id, std::vector<schema::column_descriptor> const& columns) {
        for (std::size_t i = 0; i < columns.size(); ++i) {
            schema::column_descriptor const& column = columns[i];
            if (column.dropped) continue;
            address const place = relation_at(id, static_cast<int>(i));
            add_type_use(place, column.type, column.domain);
            add_collation_use(place, column.collation);
            bool const is_computed = column.generated == schema::generation::always_stored;
            bool const is_identity = !is_computed && column.generated != schema::generation::none;
            if (column.default_expression.empty() || column.default_of_domain || is_identity) continue;
            address const its_default{pg_attrdef_id, derived_id(id, column.name)};
            add(its_default, place, is_computed ? internal : automatic);
            if (column.sequence != 0) add(its_default, relation_at(column.sequence), normal);
            else add_uses(its_default, uses_of_expression(names_, column.default_expression));
            if (!is_computed) continue;
            for (int const read : columns_read_by(*rows_.catalog.table(id), column.default_expression))
                add(its_default, relation_at(id, read), normal);
        }
    }

    void add_table(schema::table_descriptor const& table) {
        add_row_type(table.id);
        add_columns(table.id, table.columns);
        for (schema::object_id const parent : table.parents)
            add(relation_at(table.id), relation_at(parent), table.is_partition() ? automatic : normal);
        // pg_dump must create that table first.
        if (rows_.catalog.table(table.beside)) add(relation_at(table.id), relation_at(table.beside), normal);
        for (auto const& key : table.partition_key.keys) {
            add_uses(relation_at(table.id), uses_of_expression(names_, key.expression));
            add_collation_use(relation_at(table.id), key.collation);
        }
        if (auto const view = rows_.catalog.view(table.filled_by)) add_view(*view);
        for (auto const& policy : table.row_security.policies) add_policy(table.id, policy);
        for (auto const& index : table.indexes) {
            address const user = index.constraint ? constraint_at(table.id, index.name) : relation_at(index.id);
            if (index.constraint) add(relation_at(index.id), user, internal);
            add_uses(user, uses_of_expression(names_, index.predicate));
            if (auto const configuration = ddl::bm25_configuration(rows_.catalog, table, index))
                add(user, {schema::pg_ts_config_id, configuration}, normal);
            for (auto const& key : index.keys) {
                add_uses(user, uses_of_expression(names_, key.expression));
                add_collation_use(user, key.collation);
            }
            for (std::int16_t column : columns_used(table, index)) add(user, relation_at(table.id, column), automatic);
        }
        for (auto const& check : table.checks) {
            if (check.origin) continue;
            address const user = constraint_at(table.id, check.name);
            auto const columns = columns_read_by(table, check.expression);
            if (columns.empty()) add(user, relation_at(table.id), automatic);
            for (int const column : columns) {
                for (char const* const how : {automatic, normal}) add(user, relation_at(table.id, column), how);
            }
            add_uses(user, uses_of_expression(names_, check.expression));
        }
        for (auto const& object : table.statistics) {
            constexpr schema::object_id table_of_statistics = 3381;
            address const user{table_of_statistics, object.id};
            add(user, {schema::pg_namespace_id, object.schema}, normal);
            for (int const column : object.columns) add(user, relation_at(table.id, column), automatic);
        }
        for (auto const& key : table.foreign_keys) {
            address const user = constraint_at(table.id, key.name);
            for (int const column : key.columns) add(user, relation_at(table.id, column), automatic);
            for (int const column : key.referenced_columns)
                add(user, relation_at(key.referenced_table, column), normal);
            auto const target = rows_.catalog.table(key.referenced_table);
            if (auto const* const index = target ? schema::target_index(*target, key) : nullptr)
                add(user, relation_at(index->id), normal);
        }
    }

    void add_policy(schema::object_id table, schema::policy_descriptor const& policy) {
        address const user{schema::pg_policy_id, policy.id};
        add(user, relation_at(table), automatic);
        for (schema::object_id const condition : {policy.using_view, policy.check_view}) {
            auto const view = rows_.catalog.view(condition);
            if (!view) continue;
            add_uses(user, uses_of_query(names_, view->query));
            for (auto const& [id, column] : reads_of_view(rows_.session, *view).columns) {
                if (id != table || column >= 0) add(user, relation_at(id, column), normal);
            }
        }
    }

    void add_view(schema::view_descriptor const& view) {
        if (view.fills == 0) {
            add_row_type(view.id);
            add_columns(view.id, view.columns);
        }
        address const rule{pg_rewrite_id, rule_id_of(view)};
        auto const shown = relation_at(view.fills != 0 ? view.fills : view.id);
        add(rule, shown, internal);
        add(rule, shown, normal);  // as in PostgreSQL 15, where the rule names OLD and NEW
        add_uses(rule, uses_of_query(names_, view.query));
        view_reads const reads = reads_of_view(rows_.session, view);
        for (auto const& [id, column] : reads.columns) add(rule, relation_at(id, column), normal);
        for (schema::object_id const id : reads.keyed_tables)
            add(rule, constraint_at(id, rows_.catalog.table(id)->primary_constraint()->name), normal);
    }

    void add_sequence(schema::sequence_descriptor const& sequence) {
        auto const table = rows_.catalog.table(sequence.owner_table);
        if (!table) return;
        auto const& column = table->columns[static_cast<std::size_t>(sequence.owner_column)];
        add(relation_at(sequence.id), relation_at(table->id, sequence.owner_column),
            column.generated != schema::generation::none ? internal : automatic);
    }

    void add_type(schema::type_descriptor const& type) {
        address const place{schema::pg_type_id, type.id};
        if (type.range && type.range->is_multirange)
            add(place, {schema::pg_type_id, type.range->partner_of(type.id)}, internal);
        if (type.range && !type.range->is_multirange) add_type_use(place, {type.range->subtype}, 0);
        if (type.attributes) {
            add(relation_at(schema::relation_of_type(type.id)), place, internal);
            add_columns(schema::relation_of_type(type.id), *type.attributes);
        }
        if (!type.domain || schema::element_domain(rows_.catalog, type.id + 1))
            add({schema::pg_type_id, type.id + 1}, place, internal);
        if (!type.domain) return;
        add_collation_use(place, type.domain->value.collation);
        add_type_use(place, type.domain->value.type, type.domain->over);
        add_uses(place, uses_of_expression(names_, type.domain->value.default_expression));
        for (auto const& check : type.domain->checks) {
            add(constraint_at(type.id, check.name), place, automatic);
            add_uses(constraint_at(type.id, check.name), uses_of_expression(names_, check.expression));
        }
    }

    system_rows& rows_;
    name_space names_;
    std::vector<schema::extension_descriptor> extensions_;
    std::set<schema::object_id> collations_;  ///< that users have made
};

}  // namespace phantomdb::sql
