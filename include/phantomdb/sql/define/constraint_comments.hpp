/// @file Defines COMMENT ON CONSTRAINT, of tables and domains. Private to the library.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/enumeration.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

/// 42704 where the table has no constraint of the name.
inline void set_constraint_comment(schema::table_descriptor& table, std::string_view name, std::string const& comment) {
    std::string* kept = nullptr;
    for (auto& index : table.indexes) {
        if (index.constraint && index.name == name) kept = &index.comment;
    }
    for (auto& check : table.checks) {
        if (check.name == name) kept = &check.comment;
    }
    for (auto& key : table.foreign_keys) {
        if (key.name == name) kept = &key.comment;
    }
    if (!kept) {
        throw error(errc::undefined_object,
                    "constraint \"" + std::string(name) + "\" for table \"" + table.name + "\" does not exist");
    }
    *kept = comment;
}

/// `parts` are the domain and the constraint's name.
inline std::string comment_on_domain_constraint(session_context& session, ast_list parts, std::string const& comment) {
    schema::type_descriptor type = *type_named(session, parts.front().list("names"));
    std::string const name(parts.back().text("sval"));
    for (std::size_t i = 0; type.domain && i < type.domain->checks.size(); ++i) {
        if (type.domain->checks[i].name != name) continue;
        type.domain->checks[i].comment = comment;
        session.edit().put(std::move(type));
        return "COMMENT";
    }
    throw error(errc::undefined_object,
                "constraint \"" + name + "\" for domain " + shown_name(session.names(), type) + " does not exist");
}

}  // namespace phantomdb::sql::ddl
