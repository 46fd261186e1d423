#include "facts.hpp"

#include "queries.hpp"

#include <phantomdb/base/float_from_chars.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <utility>

namespace phantomsql {
namespace {

bool is_word_letter(char c) {
    return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/// All bytes but letters, digits and blanks get three octal digits, an escape that no following character can extend.
std::string string_literal(std::string const& text) {
    std::string literal = "\"";
    for (char const c : text) {
        if (is_word_letter(c) || c == ' ') {
            literal += c;
            continue;
        }
        literal += '\\';
        for (int const shift : {6, 3, 0})
            literal += static_cast<char>('0' + (static_cast<unsigned char>(c) >> shift & 7));
    }
    return literal + '"';
}

double number_in(cell const& text) {
    double number = 0;
    if (text) phantomdb::float_from_chars(text->data(), text->data() + text->size(), number);
    return std::isfinite(number) ? number : 0;
}

std::string count_literal(double count) { return std::to_string(std::llround(std::clamp(count, 0.0, 1e15))); }

std::string share_literal(double share) {
    char text[32];
    return {text, std::to_chars(text, text + sizeof text, share, std::chars_format::general, 6).ptr};
}

struct exported_table {
    double rows = 0;  ///< -1: PostgreSQL has not counted them
    std::string column_lines;
};
using table_name = std::pair<std::string, std::string>;

std::map<table_name, exported_table> read_tables(target& from) {
    std::map<table_name, exported_table> tables;
    auto const name_in = [](std::vector<cell> const& cells) {
        return table_name(cells.at(0).value_or(""), cells.at(1).value_or(""));
    };
    query(from,
          std::string("SELECT n.nspname, c.relname, c.reltuples FROM pg_catalog.pg_class c JOIN "
                      "pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind = 'r' AND") +
              users_schema,
          [&](std::vector<cell> const& cells) { tables[name_in(cells)].rows = number_in(cells.at(2)); });
    query(from,
          "SELECT schemaname, tablename, attname, n_distinct, null_frac FROM pg_catalog.pg_stats WHERE NOT inherited "
          "ORDER BY attname",
          [&](std::vector<cell> const& cells) {
              auto const table = tables.find(name_in(cells));
              if (table == tables.end()) return;
              double const distinct = number_in(cells.at(3));  // below zero: a share of the rows
              table->second.column_lines += "    {" + string_literal(cells.at(2).value_or("")) + ", " +
                                            count_literal(distinct < 0 ? -distinct * table->second.rows : distinct) +
                                            ", " + share_literal(number_in(cells.at(4))) + "},\n";
          });
    return tables;
}

}  // namespace

bool is_identifier(std::string const& text) {
    return !text.empty() && text.front() > '9' && std::ranges::all_of(text, is_word_letter);
}

facts_export export_facts(target& from, std::string const& space) {
    if (is_phantomdb(from)) query(from, "ANALYZE", {});
    facts_export result;
    std::string arrays, lines;
    std::size_t count = 0;
    for (auto const& [name, table] : read_tables(from)) {
        std::string const array = "columns_" + std::to_string(++count);
        lines += "    {" + string_literal(name.first) + ", " + string_literal(name.second) + ", " +
                 count_literal(table.rows) + ", " + (table.column_lines.empty() ? "{}" : array) + "},\n";
        if (!table.column_lines.empty())
            arrays += "inline constexpr phantomdb::measured_column " + array + "[] = {\n" + table.column_lines + "};\n";
        else if (table.rows != 0) result.unmeasured.push_back(name.first + "." + name.second);
    }
    result.header =
        "// Written by phantomsql --facts. Tables use it by the option phantomdb::facts_from<" + space + "::facts>.\n";
    result.header += "#pragma once\n\n#include <phantomdb/database/stated_facts.hpp>\n\n#include <array>\n\n";
    result.header += "namespace " + space + " {\n\n// name, distinct values, share of nulls\n" + arrays;
    result.header += "\n// schema, name, rows, columns\n";
    result.header += "inline constexpr std::array<phantomdb::measured_table, " + std::to_string(count) + "> facts";
    result.header += count == 0 ? "{}" : "{{\n" + lines + "}}";
    result.header += ";\n\n}  // namespace " + space + "\n";
    return result;
}

}  // namespace phantomsql
