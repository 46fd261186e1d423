// Maps indexes and foreign keys to table options. The conditions mirror `find_index` in database/bound_schema.hpp and
// `problem_of_table` in schema/table.hpp.

#include "structs_table.hpp"

#include <algorithm>

namespace phantomsql::structs {
namespace {

bool has_members_for(table_mapping const& table, column_numbers const& columns) {
    return std::ranges::all_of(columns, [&](int column) { return table.members.contains(column); });
}

std::string member_pointers(table_mapping const& table, column_numbers const& columns) {
    std::string list;
    for (int const column : columns) list += (list.empty() ? "" : ", ") + table.pointer(column);
    return list;
}

bool is_named_engine(std::string const& method) {
    return method == "lsm" || method == "hybrid" || method == "columnar";
}

/// Returns the path if `path_index` can declare the index.
std::optional<std::string> indexed_path(table_mapping const& table, index_entry const& index) {
    constexpr std::string_view call = "phantom.path(doc, ";
    std::string_view sql = index.first_key;
    if (index.columns.size() != 1 || !index.predicate.empty() || index.method == "hash" || !sql.starts_with(call))
        return std::nullopt;
    sql.remove_prefix(call.size());
    auto const path = take_quoted(sql, '\'');
    return path && (sql == ")" || sql == "::text)") && table.documents.paths.contains(*path) ? path : std::nullopt;
}

/// Returns an empty string for an index that the typed API can declare.
std::string obstacle_of_index(table_mapping const& table, index_entry const& index) {
    bool const is_search = !search_index_option(table, index).empty();
    if (!is_search && index.method != "btree" && index.method != "hash" && !is_named_engine(index.method))
        return "no option declares its keys with the method " + cpp_literal(index.method);
    if (!index.is_valid) return "it is not valid";
    if (index.is_deferrable) return "it is deferrable";
    if (!index.has_default_order) return "it uses DESC or NULLS FIRST";
    if (indexed_path(table, index)) return "";
    if (!is_search && std::ranges::count(index.columns, 0) > 0) return "it indexes an expression";
    if (!is_search && !has_members_for(table, index.columns)) return "one of its columns is left out";
    auto const is_deterministic = [&](int column) {
        return column == 0 || table.source->columns.at(column).is_deterministic;
    };
    if (index.definition.find(" COLLATE ") != std::string::npos ||
        !std::ranges::all_of(index.columns, is_deterministic))
        return "it depends on a collation";
    if (!index.predicate.empty() && translate_predicate(table, index.predicate).empty())
        return "its predicate is too complex";
    return "";
}

/// An option binds to the first index over its columns, whatever its name, so it can name an engine only if all agree.
bool has_unambiguous_engine(table_entry const& table, index_entry const& index) {
    return std::ranges::none_of(table.indexes, [&](index_entry const& other) {
        return other.columns == index.columns && other.first_key == index.first_key && other.method != index.method &&
               other.method != "hash" && other.method != "columnar" && (!other.is_primary || table.has_insertion_order);
    });
}

std::string index_option(table_mapping const& table, index_entry const& index) {
    if (auto const path = indexed_path(table, index))
        return (index.is_unique ? "pdb::unique_path_index<" : "pdb::path_index<") + table.documents.paths.at(*path) +
               ">";
    std::string const pointers = member_pointers(table, index.columns);
    if (index.is_constraint) return "pdb::unique<" + pointers + ">";
    char const* const kind = index.method == "hash"       ? "pdb::hash_index<"
                             : index.method == "columnar" ? "pdb::columnar_index<"
                             : index.is_unique            ? "pdb::unique_index<"
                                                          : "pdb::index<";
    std::string option = kind + cpp_literal(index.name) + ", " + pointers + ">";
    if (index.included.empty() || !has_members_for(table, index.included)) return option;
    return "pdb::including<" + option + ", " + member_pointers(table, index.included) + ">";
}

/// The shard key is a prefix of the primary key, so only its length is needed.
void map_shard_key(table_mapping& table, column_numbers primary_key) {
    if (table.source->shard_key.empty()) return;
    std::size_t length = 1;
    bool is_quoted = false;
    for (char const c : table.source->shard_key) {
        if (c == '"') is_quoted = !is_quoted;
        if (c == ',' && !is_quoted) ++length;
    }
    primary_key.resize(std::min(length, primary_key.size()));
    table.options.push_back("pdb::shard_by<" + member_pointers(table, primary_key) + ">");
    if (table.source->place == "by region") table.options.emplace_back("pdb::placed_by_region");
}

void map_index(table_mapping& table, index_entry const& index, name_scope& scope) {
    if (std::string const reason = obstacle_of_index(table, index); !reason.empty())
        return table.leave_out(index.is_primary ? "Primary key" : "Index", index.name, reason);
    if (index.is_unique && index.predicate.empty()) table.unique_keys.push_back(index.columns);
    if (index.is_primary && !table.source->has_insertion_order) {
        if (!table.is_collection())
            table.options.push_back("pdb::primary_key<" + member_pointers(table, index.columns) + ">");
        return map_shard_key(table, index.columns);
    }
    if (index.is_primary)
        table.warnings.emplace_back(
            "The primary key is declared as a unique key, because the rows are in insertion order.");
    std::string option = search_index_option(table, index);
    table.has_search_index |= !option.empty();
    table.needs_stemmer |= option.starts_with("pdb::text_index") || option.starts_with("pdb::bm25_index");
    if (option.empty()) option = index_option(table, index);
    if (!index.predicate.empty()) {
        std::string const constant = scope.add(index.name + " predicate");
        table.predicates +=
            "inline constexpr auto " + constant + " =\n    " + translate_predicate(table, index.predicate) + ";\n";
        option = "pdb::partial<" + option + ", " + constant + ">";
    }
    if (is_named_engine(index.method) && index.method != "columnar") {
        if (has_unambiguous_engine(*table.source, index))
            option = "pdb::kept_by<pdb::engine::" + index.method + ", " + option + ">";
        else table.leave_out("The engine of index", index.name, "another index has the same columns");
    }
    table.options.push_back(std::move(option));
}

/// Returns an empty string for a foreign key that the typed API can declare.
std::string obstacle_of_foreign_key(table_mapping const& table, foreign_key_entry const& key,
                                    table_mapping const* parent) {
    if (parent == nullptr || parent->source->schema != table.source->schema) return "it refers to another schema";
    if (parent->members.empty()) return "the referenced table is left out";
    if (!key.is_valid) return "it is NOT VALID";
    if (!has_members_for(table, key.columns)) return "one of its columns is left out";
    if (std::ranges::count(parent->unique_keys, key.referenced_columns) == 0)
        return "no declared key has the referenced columns in that order";
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        if (table.members.at(key.columns[i]).sql_type != parent->members.at(key.referenced_columns.at(i)).sql_type)
            return "its two sides have different types";
    }
    return "";
}

std::string foreign_key_side(table_mapping const& table, column_numbers const& columns) {
    if (columns.size() == 1) return table.pointer(columns[0]);
    return "pdb::members_of<" + table.record + ", " + member_pointers(table, columns) + ">";
}

void map_foreign_key(table_mapping& table, foreign_key_entry const& key, table_mapping const* parent) {
    if (std::string const reason = obstacle_of_foreign_key(table, key, parent); !reason.empty())
        return table.leave_out("Foreign key", key.name, reason);
    bool const cascades = key.on_delete == 'c';
    bool const sets_null =
        key.on_delete == 'n' && key.definition.find("SET NULL (") == std::string::npos &&
        std::ranges::none_of(key.columns, [&](int column) { return table.source->columns.at(column).not_null; });
    std::string const option = (cascades ? "pdb::cascading_foreign_key<" : "pdb::foreign_key<") +
                               foreign_key_side(table, key.columns) + (key.columns.size() == 1 ? ", " : ",\n        ") +
                               foreign_key_side(*parent, key.referenced_columns) + ">";
    table.options.push_back(sets_null ? "pdb::on_delete_set_null<" + option + ">" : option);
    if (key.has_other_clauses || !(key.on_delete == 'a' || cascades || sets_null))
        table.constraints.push_back(key.definition);
}

}  // namespace

void map_indexes(table_mapping& table, name_scope& scope) {
    for (index_entry const& index : table.source->indexes) map_index(table, index, scope);
    if (table.source->place == "everywhere") table.options.emplace_back("pdb::placed_everywhere");
    if (is_named_engine(table.source->method)) table.options.push_back("pdb::engine::" + table.source->method);
}

void map_foreign_keys(table_mapping& table, std::map<oid, table_mapping> const& tables) {
    for (foreign_key_entry const& key : table.source->foreign_keys) {
        auto const parent = tables.find(key.referenced_table);
        map_foreign_key(table, key, parent == tables.end() ? nullptr : &parent->second);
    }
}

}  // namespace phantomsql::structs
