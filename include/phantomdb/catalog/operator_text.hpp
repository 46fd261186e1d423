/// @file Defines how the operators of the catalog are found by their symbols, and how they are written as SQL.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/operator_descriptor.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

using shared_operator = std::shared_ptr<schema::operator_descriptor const>;

/// The operators with this symbol, in the order of the search path unless a schema is named; without those that an earlier one hides,
/// be that built in. 42501. O(operators).
std::vector<shared_operator> operators_named(name_space const& names, std::string_view schema_name,
                                             std::string_view symbol);
bool is_operator_visible(name_space const& names, schema::operator_descriptor const& entry);
/// As regoperator writes it: "===(integer,text)", "s.!!(NONE,integer)".
std::string operator_signature(name_space const& names, schema::operator_descriptor const& entry);

/// The built-in function or operator that takes exactly these types.
std::optional<function_id> find_built_in(std::string_view name, std::vector<schema::object_id> const& types);

/// `OPERATOR(schema.symbol)` in SQL text. Places are in bytes.
struct qualified_operator {
    std::size_t begin = 0, end = 0;
    std::size_t schema_begin = 0;
    std::string_view schema, symbol;  ///< as they are written; borrowed from the text

    bool is_in(std::string const& schema_name) const;
};
std::vector<qualified_operator> qualified_operators(std::string_view text);

}  // namespace phantomdb::sql
