/// @file Defines the compile-time checks of typed tables and schemas. Each returns a diagnostic, or nothing.
#pragma once

#include <phantomdb/schema/sentence.hpp>
#include <phantomdb/schema/table_shape.hpp>

namespace phantomdb::detail {

constexpr wording wrong_key(table_shape const& table, array_view<std::int16_t> columns) {
    for (std::int16_t column : columns) {
        if (column < 0) {
            return wording("phantomdb: a key of table `", table.name, "` names a member that is not adapted");
        }
    }
    return {};
}

constexpr wording wrong_engine(table_shape const& table, key_shape const& key) {
    if (!key.method) return {};
    if (key.is_search()) return wording("phantomdb: search index `", key.name, "` cannot have an engine of its own");
    if (key.primary) {
        return wording("phantomdb: the primary key of table `", table.name,
                       "` is the table itself; set its engine as an option of the table");
    }
    if (key.is_columnar() && (key.unique || key.is_partial() || !key.included.empty() || !key.path.empty())) {
        return wording("phantomdb: a columnar index of table `", table.name,
                       "` can only list members; it cannot be unique or partial");
    }
    if (!key.is_hashed()) return {};
    if (key.unique) {
        return wording("phantomdb: a unique key of table `", table.name,
                       "` cannot be kept by engine `hash`, which keeps nothing unique");
    }
    if (key.columns.size() + key.included.size() > 1) {
        return wording("phantomdb: hash index `", key.name, "` of table `", table.name, "` has more than one column");
    }
    return {};
}

/// What is wrong with a table on its own.
constexpr wording problem_of_table(table_shape const& table, bool owns_all_members) {
    std::string_view name = table.name;
    if (name.empty() || name.size() > 63) return wording("phantomdb: a table's name has 1 to 63 characters");
    if (!owns_all_members) {
        return wording("phantomdb: a key of table `", name, "` names a member of another struct than `",
                       table.record->name, "`");
    }
    if (table.engines_said > 1) return wording("phantomdb: table `", name, "` names more than one engine");
    if (table.method == schema::engine::hash) {
        return wording("phantomdb: table `", name, "` cannot be kept by engine `hash`, which is for indexes");
    }
    auto const& members = table.record->members;
    for (std::size_t i = 0; i < members.size(); ++i) {
        if (!members[i].storable) {
            return wording("phantomdb: member `", members[i].name, "` of table `", name,
                           "` has a type that no SQL type stands for");
        }
    }
    if (table.generated.size() > 1) return wording("phantomdb: table `", name, "` has two generated members");
    for (auto const& one : table.generated) {
        if (one.column < 0) return wording("phantomdb: the generated member of table `", name, "` is not adapted");
        auto const& member = members[static_cast<std::size_t>(one.column)];
        if ((!is_integer(member.type.id) && member.type.id != type_id::uuid) || !member.not_null) {
            return wording("phantomdb: generated member `", member.name, "` of table `", name,
                           "` must be a whole number that is not optional");
        }
    }
    for (std::size_t i = 0; i < members.size(); ++i) {
        for (std::size_t k = 0; k < i && !table.renamed.empty(); ++k) {
            if (table.column_name(i) != table.column_name(k)) continue;
            return wording("phantomdb: two members of table `", name, "` have the column `", table.column_name(i), "`");
        }
    }
    for (std::size_t i = 0; i < table.keys.size(); ++i) {
        auto const& key = table.keys[i];
        if (auto wrong = wrong_key(table, key.columns); !wrong.empty()) return wrong;
        if (auto wrong = wrong_key(table, key.included); !wrong.empty()) return wrong;
        if (auto wrong = wrong_engine(table, key); !wrong.empty()) return wrong;
        if (key.columns.empty()) return wording("phantomdb: a key of table `", name, "` has no columns");
        if (key.primary && i > 0) return wording("phantomdb: table `", name, "` has two primary keys");
        for (std::int16_t column : key.columns) {
            type_id const type = members[column].type.id;
            if (!key.is_columnar() &&
                (type == array_of(type_id::point) || (!key.is_search() && type == type_id::point))) {
                return wording("phantomdb: points have no order, so `", members[column].name, "` of table `", name,
                               "` needs a point_index");
            }
            if (key.primary && !members[column].not_null) {
                return wording("phantomdb: the primary key of table `", name, "` contains `", members[column].name,
                               "`, which is optional");
            }
        }
        for (std::size_t k = 0; k < i; ++k) {
            if (!key.name.empty() && table.keys[k].name == key.name) {
                return wording("phantomdb: table `", name, "` has two indexes called `", key.name, "`");
            }
        }
    }
    for (auto const& key : table.foreign_keys) {
        if (auto wrong = wrong_key(table, key.columns); !wrong.empty()) return wrong;
        if (key.columns.empty() || key.columns.size() != key.referenced_columns.size())
            return wording("phantomdb: the two sides of a foreign key of table `", name,
                           "` differ in their number of members");
        for (std::size_t i = 0; i < key.columns.size(); ++i) {
            auto const& from = members[key.columns[i]];
            if (key.on_delete == schema::referential_action::set_null && from.not_null) {
                return wording("phantomdb: foreign key `", from.name, "` of table `", name,
                               "` must be optional for on_delete_set_null");
            }
            if (key.referenced_columns[i] < 0) {
                return wording("phantomdb: foreign key `", from.name, "` of table `", name,
                               "` refers to a member that is not adapted");
            }
            auto const& to = key.referenced->members[key.referenced_columns[i]];
            if (from.type.id != to.type.id) {
                return wording("phantomdb: foreign key `", from.name, "` (", facts(from.type.id).name, ") of table `",
                               name, "` refers to `", to.name, "` (", facts(to.type.id).name, ")");
            }
        }
    }
    return {};
}

/// Applies SQL's rules for the options `shard_by` and `place` to a table that is otherwise sound.
constexpr wording problem_of_sharding(table_shape const& table, std::size_t shard_keys, std::size_t placements) {
    std::string_view const name = table.name;
    array_view<std::int16_t> const key = table.shard_key;
    if (shard_keys > 1) return wording("phantomdb: table `", name, "` has more than one shard_by");
    if (placements > 1) return wording("phantomdb: table `", name, "` has more than one placement");
    if (shard_keys == 1) {
        if (key.empty()) return wording("phantomdb: shard_by of table `", name, "` names no member");
        if (table.placement == placement_shape::everywhere)
            return wording("phantomdb: table `", name, "` is placed everywhere, so it cannot have shard_by");
        if (!table.has_primary_key() || table.keys[0].columns.size() < key.size() ||
            table.keys[0].columns.first(key.size()) != key) {
            return wording("phantomdb: the primary key of table `", name, "` must begin with the members of shard_by");
        }
    }
    if (table.placement != placement_shape::by_region) return {};
    if (!key.empty()) {
        member_shape const& region = table.record->members[key[0]];
        if ((region.type.id == type_id::text || region.type.id == type_id::varchar) && region.enum_name.empty())
            return {};
    }
    return wording("phantomdb: table `", name, "` is placed by region, so its shard_by must begin with a text member");
}

/// The place of the table that a foreign key refers to: the one over that struct with a unique key over those columns. Behind the
/// last where there is none.
constexpr std::size_t referenced_table(array_view<table_shape const*> tables, foreign_key_shape const& key) {
    for (std::size_t i = 0; i < tables.size(); ++i) {
        if (!is_same(*tables[i]->record, *key.referenced)) continue;
        for (auto const& candidate : tables[i]->keys) {
            if (candidate.unique && !candidate.is_partial() && candidate.columns == key.referenced_columns) return i;
        }
    }
    return tables.size();
}

/// What is wrong with tables together.
constexpr wording problem_of_tables(array_view<table_shape const*> tables) {
    for (std::size_t i = 0; i < tables.size(); ++i) {
        for (std::size_t k = 0; k < i; ++k) {
            if (tables[k]->name == tables[i]->name) {
                return wording("phantomdb: a schema has two tables called `", tables[i]->name, "`");
            }
        }
        for (auto const& key : tables[i]->foreign_keys) {
            if (referenced_table(tables, key) == tables.size()) {
                return wording("phantomdb: foreign key `", tables[i]->record->members[key.columns[0]].name,
                               "` of table `", tables[i]->name, "` refers to `",
                               key.referenced->members[key.referenced_columns[0]].name, "` of struct `",
                               key.referenced->name, "`, which is not a unique key of a table of this schema");
            }
        }
    }
    return {};
}

}  // namespace phantomdb::detail
