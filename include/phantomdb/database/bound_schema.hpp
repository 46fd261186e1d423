/// @file Defines `bound_schema`: a compile-time schema laid over the stored catalog.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/catalog/model_tables.hpp>
#include <phantomdb/database/stored_predicate.hpp>
#include <phantomdb/database/stored_search.hpp>
#include <phantomdb/query/text_uses.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/table.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/value/modifier.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

/// A table of the program and the stored table it stands for.
struct bound_table {
    table_shape const* shape = nullptr;
    std::shared_ptr<schema::table_layout const> stored;   ///< as the catalog has it; rows are written with it
    std::shared_ptr<schema::table_layout const> planned;  ///< the same with its indexes in the order of `shape->keys`
    std::vector<std::int16_t> columns;                    ///< by member of the struct: ordinal of the stored column
    std::vector<std::size_t> defaults;                    ///< columns with a default that the program does not know
    bool has_rules = false;                               ///< generated columns or CHECK conditions
    query::text_uses collated;  ///< the uses of members for which their collation differs from comparing bytes

    /// Returns the value of a member as its column holds it, which differs for the labels of an enum.
    nullable_datum stored_cell(std::size_t member, nullable_datum cell) const {
        enum_type const* const type = planned->order.enum_at(member);
        return type == nullptr || cell.null ? cell : schema::value_of_label(*type, cell.value.t);
    }
};

/// All tables of a schema, as of one version of the catalog. Immutable once made; read from any thread.
struct bound_schema {
    std::uint64_t version = 0;
    std::vector<bound_table> tables;  ///< in the order of the schema
    query::text_uses collated;        ///< the same as of a table, for text with the collation of the database
    bool has_collations = false;      ///< false if all text is compared by its bytes
    exec::model_tables models;

    bound_table const& of(table_shape const& shape) const {
        for (auto const& table : tables) {
            if (table.shape == &shape) return table;
        }
        throw error(errc::undefined_table, "table \"" + std::string(shape.name) +
                                               "\" is not part of the schema this database was opened with");
    }
};

namespace detail {

/// Whether a stored column can be read and written as a member of type `wanted`.
constexpr bool is_compatible(type_id stored, type_id wanted) {
    return stored == wanted ||
           ((stored == type_id::varchar || stored == type_id::enumeration) && wanted == type_id::text);
}

inline bool has_included(schema::index_descriptor const& index, key_shape const& key,
                         std::vector<std::int16_t> const& columns) {
    return std::ranges::all_of(key.included, [&](std::int16_t member) {
        return std::ranges::count(index.included, columns[static_cast<std::size_t>(member)]) > 0;
    });
}

inline bool has_columns(schema::index_descriptor const& index, key_shape const& key,
                        std::vector<std::int16_t> const& columns) {
    return std::ranges::all_of(key.columns, [&](std::int16_t member) {
        return std::ranges::count(index.keys, columns[static_cast<std::size_t>(member)], &schema::index_key::column) >
               0;
    });
}

/// The stored index a key of the program stands for: the same columns in the same order, as unique, and hashed if the key is.
/// -1: none.
inline int find_index(schema::table_descriptor const& table, table_shape const& shape, key_shape const& key,
                      std::vector<std::int16_t> const& columns) {
    if (key.is_search()) return find_search_index(table, shape, key, columns);
    for (std::size_t i = 0; i < table.indexes.size(); ++i) {
        auto const& index = table.indexes[i];
        if (index.is_columnar() && key.is_columnar() && has_columns(index, key, columns)) return static_cast<int>(i);
        if (index.is_columnar() || key.is_columnar()) continue;
        if (index.is_search() || index.is_definition_only() || !has_included(index, key, columns)) continue;
        if (index.primary != key.primary || (key.unique && !index.unique)) continue;
        if (!key.path.empty() && index.keys.size() == 1 && !index.is_partial()) {
            schema::key_path const stored = schema::path_of(index.keys[0]);
            if (stored.path == key.path && stored.document == columns[static_cast<std::size_t>(key.columns[0])])
                return static_cast<int>(i);
        }
        if (index.is_partial() != key.is_partial() || index.is_computed() || index.deferrable || !key.path.empty())
            continue;
        if ((index.method == schema::engine::hash) != key.is_hashed()) continue;
        bool same = index.keys.size() == key.columns.size();
        for (std::size_t k = 0; same && k < key.columns.size(); ++k) {
            auto const& part = index.keys[k];
            same = part.column == columns[static_cast<std::size_t>(key.columns[k])] && !part.descending &&
                   !part.nulls_first;
        }
        if (same && key.is_partial())
            same = stored_predicate(table, shape, columns, key.predicate).is_same_as(index.predicate_code);
        if (same) return static_cast<int>(i);
    }
    return -1;
}

/// The ordinals of the struct's members in the stored table; -1 for columns that aren't there.
inline std::vector<std::int16_t> find_columns(schema::table_descriptor const& table, table_shape const& shape) {
    std::vector<std::int16_t> made;
    for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
        made.push_back(static_cast<std::int16_t>(table.find_column(shape.column_name(i))));
    }
    return made;
}

constexpr std::string_view words_for(schema::relation_type type) {
    switch (type) {
        case schema::relation_type::table: return "a table";
        case schema::relation_type::view: return "a view";
        case schema::relation_type::sequence: return "a sequence";
        case schema::relation_type::index: break;
    }
    return "an index";
}

[[noreturn]] inline void throw_difference(table_shape const& shape, std::string const& what, std::string hint) {
    throw error(errc::datatype_mismatch,
                "stored table \"" + std::string(shape.name) + "\" differs from the program: " + what)
        .with_hint(std::move(hint));
}

/// Adds the uses of a member for which this collation gives other results than comparing bytes.
inline void add_collated(query::text_uses& uses, std::size_t member, schema::collation_descriptor const& collation) {
    std::uint64_t const bit = query::text_uses::bit_of(member);
    if (!collation.is_bytewise()) uses.ordered |= bit;
    if (collation.of_icu) uses.cased |= bit;
    if (!collation.deterministic) uses.compared |= bit;
}

[[noreturn]] inline void refuse_collation(std::string const& of) {
    throw error(errc::feature_not_supported, "a constant query cannot follow the collation of " + of)
        .with_hint("Include <phantomdb/sql.hpp> and run the query as a value, db.run(query).");
}

/// Throws `feature_not_supported` if a collation would decide the result of a query with these `uses` (query/text_uses.hpp).
inline void require_bytewise(bound_schema const& bound, array_view<table_shape const*> tables,
                             array_view<query::text_uses> uses) {
    for (std::size_t i = 0; i < tables.size(); ++i) {
        std::uint64_t const members = uses[i].shared_with(bound.of(*tables[i]).collated);
        if (members == 0) continue;
        auto const member = static_cast<std::size_t>(std::countr_zero(members));
        std::string const column(tables[i]->column_name(member));
        if (bound.of(*tables[i]).planned->order.enum_at(member) != nullptr) {
            throw error(errc::feature_not_supported,
                        "a constant query cannot follow the order of enum column \"" + column + "\"")
                .with_hint(
                    "Compare it with == or in. To sort by it, include <phantomdb/sql.hpp> and run the query as a "
                    "value.");
        }
        refuse_collation("column \"" + column + "\" of table \"" + std::string(tables[i]->name) + "\"");
    }
    if (uses[tables.size()].shared_with(bound.collated) != 0) refuse_collation("the database");
}

/// Refuses columns whose stored type or nullability the program can't live with.
inline void require_same_columns(schema::table_descriptor const& table, table_shape const& shape) {
    auto columns = find_columns(table, shape);
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (columns[i] < 0) continue;
        auto const& member = shape.record->members[i];
        auto const& column = table.columns[static_cast<std::size_t>(columns[i])];
        std::string name = "column \"" + column.name + "\"";
        if (!is_compatible(column.type.id, member.type.id)) {
            throw_difference(shape,
                             name + " is stored as " + std::string(facts(column.type.id).name) + ", the member is " +
                                 std::string(facts(member.type.id).name),
                             "Change the member's type, or the column's with ALTER TABLE.");
        }
        if (is_vector(column.type.id) && column.type.modifier >= 0 && column.type != member.type)
            throw_difference(shape,
                             name + " is stored as " + name_of(column.type) + ", the member is " + name_of(member.type),
                             "Change the dimensions of the member.");
        if (member.not_null && !table.is_never_null(static_cast<std::size_t>(columns[i]))) {
            throw_difference(shape, name + " may be null, the member may not",
                             "Make the member std::optional, or the column NOT NULL with ALTER TABLE.");
        }
    }
}

/// Returns the types of the members whose columns are enums, by member; nothing if there are none.
inline std::vector<std::shared_ptr<enum_type const>> enums_of(schema::catalog const& catalog,
                                                              schema::table_descriptor const& table,
                                                              std::vector<std::int16_t> const& columns) {
    std::vector<std::shared_ptr<enum_type const>> enums;
    for (std::size_t member = 0; member < columns.size(); ++member) {
        sql_type const type = table.columns[static_cast<std::size_t>(columns[member])].type;
        if (type.id != type_id::enumeration) continue;
        auto const descriptor = catalog.type(static_cast<schema::object_id>(type.modifier));
        enums.resize(columns.size());
        enums[member] = std::shared_ptr<enum_type const>(descriptor, &descriptor->labels);
    }
    return enums;
}

/// Throws unless the stored table has the program's CHECK constraints, and all predicates mean to SQL what they mean here.
inline void require_predicates(bound_schema const& bound, bound_table const& table) {
    table_shape const& shape = *table.shape;
    schema::table_descriptor const& stored = *table.stored->table;
    auto const require_portable = [&](stored_predicate const& predicate) {
        if (bound.has_collations) require_bytewise(bound, {&shape}, predicate.text_uses);
    };
    for (key_shape const& key : shape.keys) {
        if (key.is_partial()) require_portable({stored, shape, table.columns, key.predicate});
    }
    for (check_shape const& check : shape.checks) {
        std::string const name = "check constraint \"" + std::string(check.name) + "\"";
        auto const known = std::ranges::find(stored.checks, check.name, &schema::check_descriptor::name);
        if (known == stored.checks.end())
            throw error(errc::undefined_object, name + " of table \"" + stored.name + "\" does not exist");
        stored_predicate const predicate(stored, shape, table.columns, check.predicate);
        if (!predicate.is_same_as(known->code)) {
            throw_difference(shape,
                             name + " is stored as " + known->expression + ", the program says " + predicate.text,
                             "Drop the constraint with ALTER TABLE, or give the new one another name.");
        }
        require_portable(predicate);
    }
}

}  // namespace detail

/// Lays the tables of a schema over a catalog. Throws 42P01 for tables, 42703 for columns that aren't there, 42804 for those that
/// differ, 42809 for views and others that have a table's name, 42704 for missing indexes, 0A000 for tables with children. Nothing is changed.
inline std::shared_ptr<bound_schema const> bind_schema(schema::catalog const& catalog, schema::object_id home,
                                                       std::span<table_shape const* const> shapes) {
    auto made = std::make_shared<bound_schema>();
    made->version = catalog.version();
    made->models = sql::find_model_tables(catalog, catalog.schema(home)->database);
    schema::collation_descriptor const& default_collation = catalog.database(catalog.schema(home)->database)->collation;
    detail::add_collated(made->collated, 0, default_collation);
    made->has_collations = !default_collation.is_bytewise();
    for (table_shape const* shape : shapes) {
        auto const named = catalog.find_relation(home, shape->name);
        if (!named) throw error(errc::undefined_table, "relation \"" + std::string(shape->name) + "\" does not exist");
        auto table = catalog.table(named->id);
        if (!table) {
            throw error(errc::wrong_object_type, "\"" + std::string(shape->name) + "\" is not a table")
                .with_hint("It is " + std::string(detail::words_for(named->type)) + ".");
        }
        schema::require_populated(*table);
        if (table->is_partitioned()) {
            throw error(errc::feature_not_supported,
                        "typed queries are not supported on partitioned table \"" + table->name + "\"")
                .with_hint("Use SQL for this table, or declare one of its partitions.");
        }
        if (!table->children.empty()) {  // typed plans read and change one table, and would miss the children's rows
            throw error(errc::feature_not_supported,
                        "table \"" + table->name + "\" has children, which typed queries do not read")
                .with_hint("Use SQL for this table, or detach its children with ALTER TABLE ... NO INHERIT.");
        }
        detail::require_same_columns(*table, *shape);
        bound_table bound;
        bound.shape = shape;
        bound.columns = detail::find_columns(*table, *shape);
        bool ordered = true;
        for (std::size_t i = 0; i < bound.columns.size(); ++i) {
            ordered = ordered && bound.columns[i] == static_cast<std::int16_t>(i);
            if (bound.columns[i] >= 0) continue;
            throw error(errc::undefined_column, "column \"" + std::string(shape->column_name(i)) + "\" of table \"" +
                                                    std::string(shape->name) + "\" does not exist");
        }
        auto planned = std::make_shared<schema::table_descriptor>(*table);
        planned->indexes.clear();
        for (auto const& key : shape->keys) {
            int found = detail::find_index(*table, *shape, key, bound.columns);
            if (found < 0) {
                throw error(errc::undefined_object, "table \"" + std::string(shape->name) +
                                                        "\" has no index over the columns of a key of the program");
            }
            planned->indexes.push_back(table->indexes[static_cast<std::size_t>(found)]);
            if (key.is_search() && !detail::is_built(planned->indexes.back())) {
                throw error(
                    errc::object_not_in_prerequisite_state,
                    "index \"" + planned->indexes.back().name + "\" has no entries, or was built with another stemmer")
                    .with_hint("Rebuild it with REINDEX, or open the database with {.migrate = true}.");
            }
        }
        bound.stored = std::make_shared<schema::table_layout const>(table);
        auto layout = std::make_shared<schema::table_layout>(std::move(planned));
        auto enums = detail::enums_of(catalog, *table, bound.columns);
        if (!ordered || !enums.empty()) {
            std::vector<type_id> types;
            for (auto const& member : shape->record->members) types.push_back(member.type.id);
            layout->order = {bound.columns, codec::make_row_layout(types), std::move(enums)};
        }
        bound.planned = std::move(layout);
        for (std::size_t i = 0; i < bound.columns.size(); ++i) {
            if (bound.planned->order.enum_at(i) != nullptr) {  // The order of its labels is not that of their text.
                bound.collated.ordered |= query::text_uses::bit_of(i);
                continue;
            }
            auto const& own = table->columns[static_cast<std::size_t>(bound.columns[i])].collation;
            detail::add_collated(bound.collated, i, own.is_default() ? default_collation : own);
        }
        made->has_collations |= bound.collated.ordered != 0;
        bound.has_rules = !table->checks.empty();
        for (std::size_t i = 0; i < table->columns.size(); ++i) {
            auto const& column = table->columns[i];
            if (column.dropped) continue;
            bool const is_generated = column.generated == schema::generation::always_stored;
            bound.has_rules |= is_generated;
            bool const is_known = std::ranges::find(bound.columns, static_cast<std::int16_t>(i)) != bound.columns.end();
            if (!is_known && !is_generated && !column.default_expression.empty()) bound.defaults.push_back(i);
        }
        made->tables.push_back(std::move(bound));
        detail::require_predicates(*made, made->tables.back());
    }
    return made;
}

}  // namespace phantomdb
