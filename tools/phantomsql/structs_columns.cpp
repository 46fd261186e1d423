// Maps the columns of a table to the members of a struct.

#include "structs_table.hpp"

#include <phantomdb/schema/plain_struct.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>

namespace phantomsql::structs {
namespace {

using phantomdb::type_id;

/// By default, clang accepts fold expressions of at most 256 operands.
constexpr std::size_t widest_struct = 250;

std::string numeric_member_type(int type_modifier) {
    phantomdb::sql_type const type{type_id::numeric, type_modifier - 4};  // pg_attribute adds 4 to the modifier.
    int const precision = numeric_precision(type), scale = numeric_scale(type);
    if (type_modifier < 0 || precision > phantomdb::numeric::max_scale || scale < 0 || scale > precision)
        return "pdb::numeric";
    return "pdb::decimal<" + std::to_string(precision) + ", " + std::to_string(scale) + ">";
}

/// Returns an empty string if the library has no C++ type for this SQL type.
std::string library_type(type_id id, int type_modifier) {
    switch (id) {
        case type_id::boolean: return "bool";
        case type_id::int2: return "std::int16_t";
        case type_id::int4: return "std::int32_t";
        case type_id::int8: return "std::int64_t";
        case type_id::numeric: return numeric_member_type(type_modifier);
        case type_id::float4: return "float";
        case type_id::float8: return "double";
        case type_id::text: return "std::string";
        case type_id::bytea: return "std::vector<std::byte>";
        case type_id::date: return "pdb::date";
        case type_id::time: return "pdb::time_of_day";
        case type_id::timestamp: return "pdb::timestamp";
        case type_id::timestamptz: return "pdb::timestamptz";
        case type_id::interval: return "pdb::interval";
        case type_id::uuid: return "pdb::uuid";
        case type_id::vector: return type_modifier > 0 ? "pdb::vector<" + std::to_string(type_modifier) + ">" : "";
        case type_id::point: return "pdb::point";
        default:
            return is_range(id) && !is_user_range(id) ? "pdb::range<" + library_type(subtype_of(id), -1) + ">" : "";
    }
}

std::optional<member_mapping> member_for(column_entry const& column, std::map<oid, std::string> const& enums,
                                         std::string const& root) {
    bool const is_array = column.array_depth > 0, is_enum = enums.contains(column.type);
    if (column.array_depth > 1 || (is_array && is_enum)) return std::nullopt;
    type_id id = phantomdb::type_by_oid(column.type).id;
    if (is_enum || (id == type_id::varchar && !is_array)) id = type_id::text;
    member_mapping member;
    member.sql_type = is_array ? array_of(id) : id;
    member.is_sql_text = id == type_id::bpchar || id == type_id::varchar || id == type_id::json || id == type_id::jsonb;
    if (is_enum) member.type = enums.at(column.type);
    else if (member.is_sql_text)
        member.type = root + "::sql_text<pdb::type_id::" + std::string(facts(id).pg_name) + ">";
    else member.type = library_type(id, column.type_modifier);
    if (member.type.empty()) return std::nullopt;
    // Any SQL array can hold NULLs, which a plain element would turn into zeros.
    if (is_array) member.type = "std::vector<std::optional<" + member.type + ">>";
    if (!column.not_null) member.type = "std::optional<" + member.type + ">";
    return member;
}

/// Returns an empty string for a relation that a typed program can open.
std::string obstacle_of_table(table_entry const& table) {
    if (table.kind == 'v') return "it is a view";
    if (table.kind == 'm') return "it is a materialized view";
    if (table.kind == 'f') return "it is a foreign table";
    if (table.kind == 'p') return "it is partitioned";
    return table.has_children ? "other tables inherit from it" : "";
}

bool is_in_primary_key(table_entry const& table, int column) {
    return !table.indexes.empty() && table.indexes[0].is_primary &&
           std::ranges::count(table.indexes[0].columns, column) > 0;
}

void limit_width(table_mapping& table) {
    auto const& columns = table.source->columns;
    for (auto last = columns.rbegin(); last != columns.rend() && table.members.size() > widest_struct; ++last) {
        if (is_in_primary_key(*table.source, last->first) || table.members.erase(last->first) == 0) continue;
        table.leave_out("Column", last->second.name,
                        "a struct has at most " + std::to_string(widest_struct) + " members");
    }
}

void name_members(table_mapping& table) {
    std::vector<std::string> names;
    names.reserve(table.members.size());
    for (auto const& [number, member] : table.members) names.push_back(table.source->columns.at(number).name);
    name_scope scope;
    scope.reserve(table.record);
    auto const identifiers = scope.add_all(names);
    std::size_t next = 0, renamed = 0;
    for (auto& [number, member] : table.members) {
        member.name = identifiers[next];
        renamed += member.name != names[next++];
    }
    // The library searches the `renamed` options for each pair of members, and compilers limit that work.
    constexpr std::size_t most_comparisons = 30'000;
    table.is_adapted =
        names.size() > phantomdb::detail::most_members || names.size() * names.size() * renamed > most_comparisons;
}

bool can_be_generated(column_entry const& column, member_mapping const& member) {
    if (!column.not_null || column.is_computed) return false;
    std::string_view sql = column.default_expression;
    if (member.sql_type == type_id::uuid) return sql.ends_with("()");
    if (column.is_identity) return true;
    constexpr std::string_view call = "nextval(";
    if (!is_integer(member.sql_type) || !sql.starts_with(call)) return false;
    sql.remove_prefix(call.size());
    return take_quoted(sql, '\'') && sql == "::regclass)";
}

/// A table has one generated member at most, and a column of its primary key has priority.
int choose_generated_column(table_mapping const& table) {
    int first = 0;
    for (auto const& [number, member] : table.members) {
        if (!can_be_generated(table.source->columns.at(number), member)) continue;
        if (is_in_primary_key(*table.source, number)) return number;
        if (first == 0) first = number;
    }
    return first;
}

}  // namespace

void map_columns(table_mapping& table, std::map<oid, std::string> const& enums, std::string const& root) {
    table_entry const& source = *table.source;
    if (std::string const reason = obstacle_of_table(source); !reason.empty())
        return table.leave_out("Relation", source.name, reason);
    for (auto const& [number, column] : source.columns) {
        if (auto member = member_for(column, enums, root)) {
            table.members[number] = std::move(*member);
            continue;
        }
        table.leave_out("Column", column.name, "type " + cpp_literal(column.declared_type) + " has no C++ counterpart");
        if (column.not_null && column.default_expression.empty())
            table.warnings.back() += " It is NOT NULL, so inserts may fail.";
    }
    if (table.members.empty()) return table.leave_out("Relation", source.name, "its struct would have no members");
    limit_width(table);
    name_members(table);
    table.generated_column = choose_generated_column(table);
}

bool has_collection_layout(table_mapping const& table) {
    table_entry const& source = *table.source;
    if (source.columns.size() != 2 || table.members.size() != 2 || source.has_insertion_order) return false;
    auto const& [id_number, id] = *source.columns.begin();
    auto const& [doc_number, doc] = *source.columns.rbegin();
    return id.name == "_id" && id.declared_type == "text" && id.is_deterministic && doc.name == "doc" &&
           doc.declared_type == "jsonb" && doc.not_null && is_in_primary_key(source, id_number) &&
           !is_in_primary_key(source, doc_number) && !source.indexes[0].is_deferrable;
}

void map_column_options(table_mapping& table) {
    if (table.is_collection()) return;
    for (auto const& [number, member] : table.members) {
        column_entry const& column = table.source->columns.at(number);
        std::string const& sql = column.default_expression;
        bool const uses_sequence = column.is_identity || sql.find("nextval(") != sql.npos;
        if (number == table.generated_column) {
            table.options.push_back("pdb::generated<" + table.pointer(number) + ">");
        } else if (uses_sequence) {
            table.leave_out("The sequence of column", column.name,
                            "only one NOT NULL serial or identity column can be generated");
        }
        bool const is_implied = number == table.generated_column && sql == "gen_random_uuid()";
        if (!sql.empty() && !uses_sequence && !is_implied && !column.is_computed)
            table.options.push_back("pdb::default_value<" + table.pointer(number) + ", " + cpp_literal(sql) + ">");
        if (member.name != column.name && !table.is_adapted)
            table.options.push_back("pdb::renamed<" + table.pointer(number) + ", " + cpp_literal(column.name) + ">");
    }
}

}  // namespace phantomsql::structs
