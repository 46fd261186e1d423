/// @file Defines `dependency_rows`, which fills pg_depend from what descriptors hold by id. Private to the library.
///
/// What only the text of an expression names is not shown: a view or CHECK depends on whole relations, not on their columns.
#pragma once

#include <phantomdb/database/catalog/catalog_text.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/system/rows.hpp>

#include <cstddef>
#include <string>
#include <vector>

namespace phantomdb::sql {

inline constexpr schema::object_id pg_attrdef_id = 2604, pg_constraint_id = 2606, pg_rewrite_id = 2618;

/// PostgreSQL keeps the query of a view as a rule, and it is the rule that depends on tables.
inline schema::object_id rule_id_of(schema::view_descriptor const& view) { return derived_id(view.id, "_RETURN"); }

class dependency_rows {
public:
    explicit dependency_rows(system_rows& rows) : rows_(rows) {}

    void add_all() {
        schema::each_head(rows_.catalog, [&](schema::object_head const& head) {
            if (head.id < schema::first_user_id || !rows_.is_here(head.schema)) return;
            add({head.terms.system_table, head.id}, {schema::pg_namespace_id, head.schema}, normal);
            if (auto const table = rows_.catalog.table(head.id)) add_table(*table);
            if (auto const view = rows_.catalog.view(head.id)) add_view(*view);
            if (auto const sequence = rows_.catalog.sequence(head.id)) add_sequence(*sequence);
            if (auto const type = rows_.catalog.type(head.id)) add_type(*type);
        });
    }

private:
    /// `deptype`: it is dropped by CASCADE; along with the other; only with the other.
    static constexpr char const *normal = "n", *automatic = "a", *internal = "i";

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
        else if (is_enumerated(type.id)) add(user, {schema::pg_type_id, oid_of(type)}, normal);
    }

    void add_columns(schema::object_id id, std::vector<schema::column_descriptor> const& columns) {
        for (std::size_t i = 0; i < columns.size(); ++i) {
            schema::column_descriptor const& column = columns[i];
            if (column.dropped) continue;
            address const place = relation_at(id, static_cast<int>(i));
            add_type_use(place, column.type, column.domain);
            bool const is_computed = column.generated == schema::generation::always_stored;
            bool const is_identity = !is_computed && column.generated != schema::generation::none;
            if (column.default_expression.empty() || column.default_of_domain || is_identity) continue;
            address const its_default{pg_attrdef_id, derived_id(id, column.name)};
            add(its_default, place, is_computed ? internal : automatic);
            if (column.sequence != 0) add(its_default, relation_at(column.sequence), normal);
        }
    }

    void add_table(schema::table_descriptor const& table) {
        add_columns(table.id, table.columns);
        if (auto const view = rows_.catalog.view(table.filled_by)) add_view(*view);
        for (auto const& index : table.indexes) {
            address const user = index.constraint ? constraint_at(table.id, index.name) : relation_at(index.id);
            if (index.constraint) add(relation_at(index.id), user, internal);
            for (auto const& key : index.keys) add(user, relation_at(table.id, key.column), automatic);
        }
        for (auto const& check : table.checks) {
            if (!check.origin) add(constraint_at(table.id, check.name), relation_at(table.id), automatic);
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

    void add_view(schema::view_descriptor const& view) {
        if (view.fills == 0) add_columns(view.id, view.columns);
        address const rule{pg_rewrite_id, rule_id_of(view)};
        add(rule, relation_at(view.fills != 0 ? view.fills : view.id), internal);
        for (schema::object_id const used : view.uses) {
            if (used >= schema::first_user_id)
                add(rule, {rows_.catalog.type(used) ? schema::pg_type_id : schema::pg_class_id, used}, normal);
        }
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
        if (!type.domain) return add({schema::pg_type_id, type.id + 1}, place, internal);
        add_type_use(place, type.domain->value.type, type.domain->over);
        for (auto const& check : type.domain->checks) add(constraint_at(type.id, check.name), place, automatic);
    }

    system_rows& rows_;
};

}  // namespace phantomdb::sql
