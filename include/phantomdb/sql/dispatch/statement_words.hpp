/// @file Defines `statement_words`: how people call a statement that is refused.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql {

/// From the name of the parser's node: "CreatePolicyStmt" gives "CREATE POLICY".
inline std::string statement_words(std::string_view kind) {
    constexpr std::pair<std::string_view, char const*> irregular[] = {
        {"Rule", "CREATE RULE"},
        {"SecLabel", "SECURITY LABEL"},
        {"CreateAm", "CREATE ACCESS METHOD"},
        {"CreatePLang", "CREATE LANGUAGE"},
        {"CreateRange", "CREATE TYPE ... AS RANGE"},
        {"CreateFdw", "CREATE FOREIGN DATA WRAPPER"},
        {"AlterFdw", "ALTER FOREIGN DATA WRAPPER"},
        {"CreateForeignServer", "CREATE SERVER"},
        {"AlterForeignServer", "ALTER SERVER"},
        {"CreateEventTrig", "CREATE EVENT TRIGGER"},
        {"AlterEventTrig", "ALTER EVENT TRIGGER"},
        {"CreateOpClass", "CREATE OPERATOR CLASS"},
        {"CreateOpFamily", "CREATE OPERATOR FAMILY"},
        {"AlterOpFamily", "ALTER OPERATOR FAMILY"},
        {"CreateTableSpace", "CREATE TABLESPACE"},
        {"DropTableSpace", "DROP TABLESPACE"},
        {"AlterTableSpaceOptions", "ALTER TABLESPACE"},
        {"AlterTableMoveAll", "ALTER TABLE ALL IN TABLESPACE"},
        {"AlterObjectDepends", "ALTER ... DEPENDS ON EXTENSION"},
        {"AlterExtensionContents", "ALTER EXTENSION ... ADD or DROP"},
        {"Define", "CREATE TEXT SEARCH PARSER or TEMPLATE, or CREATE TYPE of a base type"}};
    if (kind.ends_with("Stmt")) kind.remove_suffix(4);
    for (auto const& [name, text] : irregular) {
        if (name == kind) return text;
    }
    std::string words;
    for (char const c : kind) {
        if (c < 'a' && !words.empty()) words += ' ';
        words += c < 'a' ? c : static_cast<char>(c - 'a' + 'A');
    }
    return words;
}

}  // namespace phantomdb::sql
