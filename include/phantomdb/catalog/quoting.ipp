/// @file Defines what catalog/quoting.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

// The words PostgreSQL reserves: as names they need quotes.
constexpr std::string_view reserved_words[] = {"all",
                                               "analyse",
                                               "analyze",
                                               "and",
                                               "any",
                                               "array",
                                               "as",
                                               "asc",
                                               "asymmetric",
                                               "authorization",
                                               "between",
                                               "bigint",
                                               "binary",
                                               "bit",
                                               "boolean",
                                               "both",
                                               "case",
                                               "cast",
                                               "char",
                                               "character",
                                               "check",
                                               "coalesce",
                                               "collate",
                                               "collation",
                                               "column",
                                               "concurrently",
                                               "constraint",
                                               "create",
                                               "cross",
                                               "current_catalog",
                                               "current_date",
                                               "current_role",
                                               "current_schema",
                                               "current_time",
                                               "current_timestamp",
                                               "current_user",
                                               "dec",
                                               "decimal",
                                               "default",
                                               "deferrable",
                                               "desc",
                                               "distinct",
                                               "do",
                                               "else",
                                               "end",
                                               "except",
                                               "exists",
                                               "extract",
                                               "false",
                                               "fetch",
                                               "float",
                                               "for",
                                               "foreign",
                                               "freeze",
                                               "from",
                                               "full",
                                               "grant",
                                               "greatest",
                                               "group",
                                               "grouping",
                                               "having",
                                               "ilike",
                                               "in",
                                               "initially",
                                               "inner",
                                               "inout",
                                               "int",
                                               "integer",
                                               "intersect",
                                               "interval",
                                               "into",
                                               "is",
                                               "isnull",
                                               "join",
                                               "lateral",
                                               "leading",
                                               "least",
                                               "left",
                                               "like",
                                               "limit",
                                               "localtime",
                                               "localtimestamp",
                                               "national",
                                               "natural",
                                               "nchar",
                                               "none",
                                               "normalize",
                                               "not",
                                               "notnull",
                                               "null",
                                               "nullif",
                                               "numeric",
                                               "offset",
                                               "on",
                                               "only",
                                               "or",
                                               "order",
                                               "out",
                                               "outer",
                                               "overlaps",
                                               "overlay",
                                               "placing",
                                               "position",
                                               "precision",
                                               "primary",
                                               "real",
                                               "references",
                                               "returning",
                                               "right",
                                               "row",
                                               "select",
                                               "session_user",
                                               "setof",
                                               "similar",
                                               "smallint",
                                               "some",
                                               "substring",
                                               "symmetric",
                                               "table",
                                               "tablesample",
                                               "then",
                                               "time",
                                               "timestamp",
                                               "to",
                                               "trailing",
                                               "treat",
                                               "trim",
                                               "true",
                                               "union",
                                               "unique",
                                               "user",
                                               "using",
                                               "values",
                                               "varchar",
                                               "variadic",
                                               "verbose",
                                               "when",
                                               "where",
                                               "window",
                                               "with"};

}  // namespace

std::string quote_name(std::string_view name) {
    bool plain = !name.empty() && (name[0] == '_' || (name[0] >= 'a' && name[0] <= 'z')) &&
                 std::all_of(name.begin(), name.end(),
                             [](char c) { return c == '_' || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }) &&
                 !std::binary_search(std::begin(reserved_words), std::end(reserved_words), name);
    if (plain) return std::string(name);
    std::string quoted = "\"";
    for (char c : name) {
        if (c == '"') quoted += '"';
        quoted += c;
    }
    return quoted + '"';
}

std::string quote_text(std::string_view text) {
    std::string quoted = "'";
    for (char c : text) {
        if (c == '\'') quoted += '\'';
        quoted += c;
    }
    return quoted + '\'';
}

std::vector<std::string> split_identifiers(std::string_view text) {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < text.size();) {
        if (text[i] == ' ' || text[i] == ',' || text[i] == '\t' || text[i] == '\n') {
            ++i;
            continue;
        }
        std::string name;
        if (text[i] == '"') {
            for (++i; i < text.size(); ++i) {
                if (text[i] == '"') {
                    if (i + 1 >= text.size() || text[i + 1] != '"') break;
                    ++i;
                }
                name += text[i];
            }
            if (i < text.size()) ++i;
        } else {
            for (; i < text.size() && text[i] != ',' && text[i] != ' '; ++i)
                name += text[i] >= 'A' && text[i] <= 'Z' ? static_cast<char>(text[i] - 'A' + 'a') : text[i];
        }
        names.push_back(std::move(name));
    }
    return names;
}

}  // namespace phantomdb::sql
