/// @file Defines what system tables show of indexes: pg_index, pg_opclass, and their part of pg_class and pg_attribute.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/range_types.hpp>
#include <phantomdb/value/array.hpp>

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Keys, then included columns.
inline std::vector<schema::column_descriptor> index_attributes(schema::table_descriptor const& table,
                                                               schema::index_descriptor const& index) {
    std::vector<schema::index_key> keys = index.keys;
    for (std::int16_t column : index.included) keys.push_back({column});
    auto const names = ddl::index_column_names(table, index);
    std::vector<schema::column_descriptor> columns(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
        columns[i].name = names[i];
        columns[i].type = schema::type_of_key(table, keys[i]);
        columns[i].collation = keys[i].collation;
        if (keys[i].column >= 0) columns[i].domain = table.columns[static_cast<std::size_t>(keys[i].column)].domain;
    }
    return columns;
}

/// `reloptions` or `attoptions`.
inline std::optional<std::string> index_options(std::vector<std::string_view> const& entries) {
    if (entries.empty()) return std::nullopt;
    array_builder options(type_id::text);
    for (std::string_view option : entries) options.add(datum{option});
    return options.take();
}

inline std::string operator_class_name(schema::table_descriptor const& table, schema::index_descriptor const& index,
                                       schema::index_key const& key) {
    if (!key.operator_class.empty()) return key.operator_class;
    type_id const type = schema::type_of_key(table, key).id;
    if (auto const* keys = search::find_key_class(index.method_name(), {}, type)) return std::string(keys->name);
    if (is_array(type)) return "array_ops";
    if (is_range(type)) return "range_ops";
    if (is_multirange(type)) return "multirange_ops";
    if (type == type_id::cidr) return "inet_ops";
    if (type == type_id::record) return "record_ops";
    if (is_catalog_type(type)) return "enum_ops";
    return std::string(facts(type == type_id::varchar ? type_id::text : type).pg_name) + "_ops";
}

/// Lists the classes of search indexes that the database and its extensions have, and other classes that are in use.
/// All are in pg_catalog, so that pg_dump does not define them.
inline void fill_opclass(system_rows& rows) {
    std::set<schema::object_id> seen;
    auto const extensions = extensions_of(rows.catalog, rows.session.names().database);
    for (search::key_class const& keys : search::key_classes()) {
        if (!keys.extension.empty() &&
            std::ranges::count(extensions, keys.extension, &schema::extension_descriptor::name) == 0)
            continue;
        schema::object_id const method = find_index_method(keys.method)->id, id = derived_id(method, keys.name);
        if (seen.insert(id).second) rows.add(id, method, keys.name, schema::pg_catalog_id, keys.is_default);
    }
    each_user_range(rows, [&](schema::object_id, schema::range_descriptor const& range, schema::object_id order) {
        if (seen.insert(order).second)
            rows.add(order, btree_method_id, range.operator_class(), schema::pg_catalog_id, true);
    });
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& index : table.indexes) {
            schema::object_id const method = method_of_index(table, index).id;
            for (auto const& key : index.keys) {
                std::string const name = operator_class_name(table, index, key);
                schema::object_id const id = derived_id(method, name);
                if (seen.insert(id).second)
                    rows.add(id, method, name, schema::pg_catalog_id, key.operator_class.empty());
            }
        }
    });
}

/// Lists the tables whose primary key is an index beside rows in insertion order. `phantomsql --dump` creates them so again.
inline void fill_insertion_ordered_tables(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        auto const* const key = table.primary_constraint();
        if (key != nullptr && key->stands_for_primary) rows.add(table.id);
    });
}

/// The vectors by which `pg_index` and `pg_partitioned_table` describe keys.
struct shown_keys {
    std::vector<std::int64_t> columns, collations, classes, options;
    std::optional<std::string> expressions;

    shown_keys(system_rows const& rows, schema::table_descriptor const& table, schema::index_descriptor const& index) {
        index_writer const writer(rows.catalog, table, index, rows.visibility());
        for (auto const& key : index.keys) {
            columns.push_back(key.column + 1);
            collations.push_back(is_collatable(schema::type_of_key(table, key).id) ? key.collation.id : 0);
            classes.push_back(derived_id(method_of_index(table, index).id, operator_class_name(table, index, key)));
            options.push_back((key.descending ? 1 : 0) | (key.nulls_first ? 2 : 0));
            if (key.column < 0)
                expressions = (expressions ? *expressions + ", " : "") + writer.expression(key.expression);
        }
    }
};

inline void fill_index(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (auto const& index : table.indexes) {
            index_writer const writer(rows.catalog, table, index, rows.visibility());
            auto [columns, collations, classes, options, expressions] = shown_keys(rows, table, index);
            std::optional<std::string> predicate;
            for (std::int16_t column : index.included) columns.push_back(column + 1);
            if (!index.predicate.empty()) predicate = writer.expression(index.predicate);
            rows.add(index.id, table.id, columns.size(), index.keys.size(), index.unique, index.nulls_not_distinct,
                     index.is_primary_constraint(), index.is_exclusion(), !index.deferrable, false, index.is_valid,
                     false, true, true, false, make_array(type_id::int2vector, columns),
                     make_array(type_id::oidvector, collations), make_array(type_id::oidvector, classes),
                     make_array(type_id::int2vector, options), expressions, predicate);
        }
    });
}

}  // namespace phantomdb::sql
