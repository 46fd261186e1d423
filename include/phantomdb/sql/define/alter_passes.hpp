/// @file Defines the order in which the subcommands of one ALTER TABLE take effect.
#pragma once

#include <phantomdb/sql/parse/ast.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// PostgreSQL runs subcommands in these passes, and in the written order only within a pass. For example,
/// `ALTER a SET DEFAULT 1, ALTER a DROP DEFAULT` leaves the default in place.
enum class alter_pass : std::uint8_t {
    drop,
    change_type,
    add_column,
    change_added_column,  ///< PostgreSQL would run these before the column exists, and fail.
    set_not_null,
    add_key,  ///< PRIMARY KEY and UNIQUE, which foreign keys of the same statement may reference
    add_constraint,
    remaining,
};

inline alter_pass pass_of(ast command) {
    std::string_view const what = command.text("subtype");
    if (what == "AT_DropColumn" || what == "AT_DropConstraint" || what == "AT_DropNotNull" ||
        what == "AT_DropIdentity" || what == "AT_DropExpression")
        return alter_pass::drop;
    if (what == "AT_ColumnDefault") return command["def"] ? alter_pass::add_constraint : alter_pass::drop;
    if (what == "AT_AlterColumnType") return alter_pass::change_type;
    if (what == "AT_AddColumn") return alter_pass::add_column;
    if (what == "AT_SetNotNull") return alter_pass::set_not_null;
    if (what == "AT_AddIdentity") return alter_pass::add_constraint;
    if (what != "AT_AddConstraint") return alter_pass::remaining;
    std::string_view const constraint = command["def"].text("contype");
    return constraint == "CONSTR_PRIMARY" || constraint == "CONSTR_UNIQUE" ? alter_pass::add_key
                                                                           : alter_pass::add_constraint;
}

inline std::map<alter_pass, std::vector<ast>> commands_by_pass(ast_list commands) {
    std::map<alter_pass, std::vector<ast>> passes;
    std::set<std::string_view> added;
    for (ast command : commands) {
        std::string_view const what = command.text("subtype");
        alter_pass pass = pass_of(command);
        if (pass == alter_pass::add_column) added.insert(command["def"].text("colname"));
        bool const alters_column =
            pass < alter_pass::add_column && what != "AT_DropColumn" && what != "AT_DropConstraint";
        if (alters_column && added.contains(command.text("name"))) pass = alter_pass::change_added_column;
        passes[pass].push_back(command);
    }
    return passes;
}

}  // namespace phantomdb::sql::ddl
