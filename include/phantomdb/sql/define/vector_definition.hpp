/// @file Validates the columns and options of vector indexes.
#pragma once

#include <phantomdb/sql/define/index_options.hpp>
#include <phantomdb/table/search/search_index.hpp>

namespace phantomdb::sql::ddl {

inline constexpr class_option_rule vector_option_rules[] = {
    {"hnsw", "", "m", 2, 100},          {"hnsw", "", "ef_construction", 4, 1000}, {"hnsw", "", "recall", 0, 1, 0},
    {"ivfflat", "", "lists", 1, 32768}, {"ivfflat", "", "recall", 0, 1, 0},
};

inline bool is_vector_option(std::string_view method, std::string_view name) {
    return std::ranges::any_of(
        vector_option_rules, [&](class_option_rule const& rule) { return rule.method == method && rule.name == name; });
}

inline void check_vector_options(schema::index_descriptor const& index) {
    for (class_option_rule const& rule : vector_option_rules) {
        if (auto const written = index.option(rule.name)) rule.check(std::string(*written));
    }
}

/// The operator classes and functions of the index must be bound.
inline void check_vector_index(schema::table_descriptor const& table, schema::index_descriptor const& index) {
    auto const refuse_if = [&](bool is_wrong, std::string const& what) {
        if (is_wrong)
            throw error(errc::feature_not_supported,
                        "access method \"" + index.search_method + "\" does not support " + what);
    };
    refuse_if(index.is_exclusion(), "exclusion constraints");
    refuse_if(index.needs_session(), "functions that need a session; index a generated column instead");
    exec::search_index const bound(table, index);
    for (exec::search_column const& column : bound.columns) {
        bool const is_scalar = column.keys->storage == search::key_storage::scalar;
        refuse_if(is_scalar == (&column == &bound.columns.back()),
                  "keys other than scalar columns followed by one vector");
    }
    sql_type const type = schema::type_of_key(table, index.keys.back());
    refuse_if(type.id == type_id::sparsevec && index.keys.size() > 1, "multicolumn indexes of sparsevec");
    if (type.modifier < 0) throw error(errc::invalid_parameter_value, "column does not have dimensions");
    if (type.id == type_id::bit && type.modifier > 64'000)
        throw error(errc::program_limit_exceeded,
                    "column cannot have more than 64000 dimensions for " + index.search_method + " index");
    check_vector_options(index);
}

}  // namespace phantomdb::sql::ddl
