/// @file Defines where descriptors keep the comments that pg_description shows. Private to the library.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/relation_choice.hpp>
#include <phantomdb/schema/object_head.hpp>

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

namespace phantomdb::sql {

inline constexpr schema::object_id pg_description_id = 2609;

/// Calls `visit(address, comment)` for an object and for each of its parts that takes a comment, whether it has one or not.
/// `Descriptor` may be const. A database's own comment is in pg_shdescription: only its extensions are visited.
template <class Descriptor, class Visit>
void each_comment_place(Descriptor& object, Visit const& visit) {
    constexpr schema::object_id table_of_constraints = 2606, table_of_triggers = 2620, table_of_statistics = 3381;
    using address = schema::comment_address;
    using kind = std::remove_const_t<Descriptor>;
    [[maybe_unused]] auto const visit_constraints = [&](auto& constraints) {
        for (auto& one : constraints) {
            if (!one.name.empty()) visit(address{derived_id(object.id, one.name), table_of_constraints}, one.comment);
        }
    };
    if constexpr (std::is_same_v<kind, schema::database_descriptor>) {
        for (auto& extension : object.extensions) visit(address{extension.id, pg_extension_id}, extension.comment);
        for (auto& cast : object.casts) visit(address{cast.id, schema::pg_cast_id}, cast.comment);
    } else {
        visit(address{object.id, kind::terms.system_table}, object.comment);
    }
    if constexpr (requires { object.columns; }) {
        std::int32_t number = 0;
        for (auto& column : object.columns) {
            ++number;
            if (!column.dropped) visit(address{object.id, schema::pg_class_id, number}, column.comment);
        }
    }
    if constexpr (requires { object.triggers; }) {
        for (auto& trigger : object.triggers) visit(address{trigger.id, table_of_triggers}, trigger.comment);
    }
    if constexpr (std::is_same_v<kind, schema::type_descriptor>) {
        if (object.domain) visit_constraints(object.domain->checks);
    }
    if constexpr (std::is_same_v<kind, schema::table_descriptor>) {
        visit_constraints(object.checks);
        visit_constraints(object.foreign_keys);
        for (auto& index : object.indexes) {
            if (index.constraint)
                visit(address{derived_id(object.id, index.name), table_of_constraints}, index.comment);
            visit(address{index.id, schema::pg_class_id}, index.constraint ? index.comment_of_index : index.comment);
        }
        for (auto& policy : object.row_security.policies)
            visit(address{policy.id, schema::pg_policy_id}, policy.comment);
        for (auto& one : object.statistics) visit(address{one.id, table_of_statistics}, one.comment);
    }
}

/// Calls `visit(descriptor)` for the database, with its extensions spelled out, and for all in it that takes comments.
template <class Visit>
void each_commented_object(schema::catalog const& catalog, schema::object_id database, Visit const& visit,
                           relation_choice const& relations = {}) {
    if (auto const stored = catalog.database(database)) {
        schema::database_descriptor whole = *stored;
        whole.extensions = extensions_of(catalog, database);
        visit(std::as_const(whole));
    }
    for (auto const& [id, home] : catalog.schemas()) {
        if (home->database == database || home->database == 0) visit(*home);
    }
    schema::each_kind([&]<class Descriptor>(std::type_identity<Descriptor>) {
        if constexpr (requires(Descriptor object) { object.schema; }) {
            relations.each<Descriptor>(catalog, [&](Descriptor const& object) {
                if constexpr (std::is_same_v<Descriptor, schema::view_descriptor>) {
                    if (object.fills != 0) return;  // a part of its table
                }
                if (schema::database_of(catalog, schema::head_of(object)) == database) visit(object);
            });
        }
    });
}

/// Calls `visit(address, comment)` for the rows of a database's pg_description. O(catalog).
template <class Visit>
void each_description(schema::catalog const& catalog, schema::object_id database, Visit const& visit,
                      relation_choice const& relations = {}) {
    auto const stored = catalog.database(database);
    if (!stored) return;
    std::set<schema::comment_address> taken;  // an object may have come to be where a stray row points
    each_commented_object(
        catalog, database,
        [&](auto const& object) {
            each_comment_place(object, [&](schema::comment_address const& address, std::string const& comment) {
                if (comment.empty()) return;
                if (!stored->stray_comments.empty()) taken.insert(address);
                visit(address, comment);
            });
        },
        relations);
    for (schema::stray_comment const& stray : stored->stray_comments) {
        if (!taken.contains(stray.address)) visit(stray.address, stray.text);
    }
}

}  // namespace phantomdb::sql
