/// @file Defines the statements of schema files that are checked and change nothing: CLUSTER, and those about the language plpgsql.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::sql::ddl {

/// Rows are always kept in the order of their primary key. Any other index gets a WARNING.
inline std::string cluster_table(session_context& session, ast node, std::string_view text) {
    bool is_in_order = false;
    if (node.has("relation")) {
        auto const table = table_named(session, name_of(node["relation"]), text);
        require_relation_owner(session, {schema::relation_type::table, table->id, 0});
        if (std::string const name(node.text("indexname")); !name.empty()) {
            auto const index = std::ranges::find(table->indexes, name, &schema::index_descriptor::name);
            if (index != table->indexes.end()) is_in_order = index->primary;
            else if (session.catalog().find_relation(table->schema, name))
                throw error(errc::wrong_object_type,
                            "\"" + name + "\" is not an index for table \"" + table->name + "\"");
            else
                throw error(errc::undefined_object,
                            "index \"" + name + "\" for table \"" + table->name + "\" does not exist");
        }
    }
    if (!is_in_order) note_no_effect(session, "CLUSTER");
    return "CLUSTER";
}

/// Checks ALTER LANGUAGE … OWNER TO, which has no effect.
inline std::string alter_language_owner(session_context& session, ast node) {
    std::string const name(node["object"].text("sval")), owner(node["newowner"].text("rolename"));
    if (name != "plpgsql" && name != "sql")
        throw error(errc::undefined_object, "language \"" + name + "\" does not exist");
    if (!owner.empty() && !session.catalog().find_role(owner))
        throw error(errc::undefined_object, "role \"" + owner + "\" does not exist");
    if (!session.is_superuser()) throw error(errc::insufficient_privilege, "must be owner of language " + name);
    note_no_effect(session, "the owner of a language");
    return "ALTER LANGUAGE";
}

}  // namespace phantomdb::sql::ddl
