/// @file Defines the part of `table_builder` that adds foreign keys.
#pragma once

#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <boost/algorithm/string/join.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

schema::referential_action action_of(std::string_view letter) {
    using enum schema::referential_action;
    if (letter == "r") return restrict_;
    if (letter == "c") return cascade;
    if (letter == "n") return set_null;
    if (letter == "d") return set_default;
    return no_action;
}

// Values of the two columns have keys of the same bytes, or can be written in the referenced type.
bool comparable(type_id from, type_id to) {
    auto group = [](type_id t) {
        return is_integer(t)                                                  ? type_id::int8
               : is_string(t) && t != type_id::bpchar && t != type_id::citext ? type_id::text
                                                                              : t;
    };
    return group(from) == group(to) || (is_integer(from) && to == type_id::numeric);
}

void require_comparable(name_space const& names, std::string const& key, schema::column_descriptor const& from,
                        schema::column_descriptor const& to) {
    bool const is_other_type = is_catalog_type(from.type.id) && from.type.modifier != to.type.modifier;
    if (comparable(from.type.id, to.type.id) && !is_other_type) return;
    throw error(errc::datatype_mismatch, "foreign key constraint \"" + key + "\" cannot be implemented")
        .with_detail("Key columns \"" + from.name + "\" and \"" + to.name + "\" are of incompatible types: " +
                     format_type(names, from.type) + " and " + format_type(names, to.type) + ".");
}

}  // namespace

std::string table_builder::free_key_name(schema::foreign_key_descriptor const& key) {
    if (!is_constraint_name(key.name)) return key.name;
    std::vector<std::string> names;
    names.reserve(key.columns.size());
    for (std::int16_t const column : key.columns) names.push_back(table.columns[static_cast<std::size_t>(column)].name);
    return constraint_name(ast(), boost::algorithm::join(names, "_"), "fkey", false);
}

void table_builder::add_foreign_key(waiting_key const& waiting) {
    ast constraint = waiting.constraint;
    schema::foreign_key_descriptor key;
    std::vector<std::string> names;
    if (constraint.has("fk_attrs")) {
        for (std::string_view name : constraint.names("fk_attrs")) names.emplace_back(name);
    } else {
        names.push_back(waiting.column);
    }
    for (auto const& name : names) {
        int found = table.find_column(name);
        if (found < 0) {
            throw error(errc::undefined_column,
                        "column \"" + name + "\" referenced in foreign key constraint does not exist");
        }
        key.columns.push_back(static_cast<std::int16_t>(found));
    }
    auto target_name = name_of(constraint["pktable"]);
    schema::table_descriptor target;
    auto found = find(session_, target_name);
    bool itself = target_name.name == table.name &&
                  (target_name.schema.empty() || target_name.schema == table.schema_name) &&
                  (!found || found->id == table.id || is_new_);
    if (found && schema::is_materialized(session_.catalog(), found->id))
        throw error(errc::wrong_object_type, "referenced relation \"" + target_name.name + "\" is not a table");
    if (itself) {
        target = table;
    } else {
        if (!found) throw error(errc::undefined_table, "relation \"" + target_name.text() + "\" does not exist");
        if (found->type != schema::relation_type::table) {
            throw error(errc::wrong_object_type, "referenced relation \"" + target_name.name + "\" is not a table");
        }
        target = *session_.edit().now().table(found->id);
    }
    key.referenced_table = target.id;
    if (constraint.has("pk_attrs")) {
        for (std::string_view name : constraint.names("pk_attrs")) {
            int ordinal = target.find_column(name);
            if (ordinal < 0) {
                throw error(errc::undefined_column,
                            "column \"" + std::string(name) + "\" referenced in foreign key constraint does not exist");
            }
            key.referenced_columns.push_back(static_cast<std::int16_t>(ordinal));
        }
    } else {
        auto const* primary = target.primary_constraint();
        if (!primary) {
            throw error(errc::undefined_object, "there is no primary key for referenced table \"" + target.name + "\"");
        }
        for (auto const& part : primary->keys) key.referenced_columns.push_back(part.column);
    }
    if (key.columns.size() != key.referenced_columns.size()) {
        throw error(errc::invalid_foreign_key, "number of referencing and referenced columns for foreign key disagree");
    }
    auto sorted = [](std::vector<std::int16_t> ordinals) {
        std::sort(ordinals.begin(), ordinals.end());
        return ordinals;
    };
    bool has_deferrable_key = false;
    bool has_key =
        std::any_of(target.indexes.begin(), target.indexes.end(), [&](schema::index_descriptor const& index) {
            std::vector<std::int16_t> ordinals;
            ordinals.reserve(index.keys.size());
            for (auto const& part : index.keys) ordinals.push_back(part.column);
            bool const fits = index.unique && index.is_valid && sorted(ordinals) == sorted(key.referenced_columns);
            has_deferrable_key |= fits && index.deferrable;
            // A constraint of this very statement has not got its sort keys yet.
            return fits && ((index.constraint && index.is_plain()) || schema::is_referable(target, index));
        });
    if (!has_key && has_deferrable_key) {
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot use a deferrable unique constraint for referenced table \"" + target.name + "\"");
    }
    if (!has_key) {
        throw error(errc::invalid_foreign_key,
                    "there is no unique constraint matching given keys for referenced table \"" + target.name + "\"");
    }
    if (!itself) {
        relation_use use;
        use.relation = target.id;
        use.rights = schema::rights::references;
        use.referenced = key.referenced_columns;
        require_use(session_.edit().now(), session_.role, use);
    }
    key.name = constraint_name(constraint, boost::algorithm::join(names, "_"), "fkey", false);
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        auto const& from = table.columns[static_cast<std::size_t>(key.columns[i])];
        auto const& to = target.columns[static_cast<std::size_t>(key.referenced_columns[i])];
        require_comparable(session_.names(), key.name, from, to);
    }
    key.match_full = constraint.text("fk_matchtype") == "f";
    for (std::string_view cleared_name : constraint.names("fk_del_set_cols")) {
        key.cleared_columns.push_back(static_cast<std::int16_t>(table.find_column(cleared_name)));
        if (std::ranges::find(names, cleared_name) != names.end()) continue;
        throw error(errc::invalid_column_reference,
                    "column \"" + std::string(cleared_name) +
                        "\" referenced in ON DELETE SET action must be part of foreign key");
    }
    key.on_delete = action_of(constraint.text("fk_del_action"));
    key.on_update = action_of(constraint.text("fk_upd_action"));
    key.deferrable = waiting.deferrable || waiting.initially_deferred;
    key.initially_deferred = waiting.initially_deferred;
    key.validated = is_new_ || !constraint.flag("skip_validation");
    table.foreign_keys.push_back(key);
    new_foreign_keys.push_back(key);
    if (itself) {
        if (std::find(table.referenced_by.begin(), table.referenced_by.end(), table.id) == table.referenced_by.end()) {
            table.referenced_by.push_back(table.id);
        }
        return;
    }
    session_.lock_for_definition(target.id);
    if (target.is_partitioned()) invalidate_writers(session_, target.id);
    if (std::find(target.referenced_by.begin(), target.referenced_by.end(), table.id) == target.referenced_by.end()) {
        target.referenced_by.push_back(table.id);
        session_.edit().put(std::move(target));
    }
}

void require_comparable_references(session_context& session, schema::table_descriptor const& table) {
    auto require = [&](schema::table_descriptor const& child, schema::table_descriptor const& parent) {
        for (auto const& key : child.foreign_keys) {
            if (key.referenced_table != parent.id) continue;
            for (std::size_t i = 0; i < key.columns.size(); ++i) {
                auto const& from = child.columns[static_cast<std::size_t>(key.columns[i])];
                auto const& to = parent.columns[static_cast<std::size_t>(key.referenced_columns[i])];
                require_comparable(session.names(), key.name, from, to);
            }
        }
    };
    schema::catalog const& now = session.edit().now();
    for (auto const& key : table.foreign_keys) {
        if (key.referenced_table == table.id) require(table, table);
        else if (auto const parent = now.table(key.referenced_table)) require(table, *parent);
    }
    for (schema::object_id id : table.referenced_by) {
        auto const child = now.table(id);
        if (child && id != table.id) require(*child, table);
    }
}

}  // namespace phantomdb::sql::ddl
