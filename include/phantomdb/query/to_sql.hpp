/// @file Defines `sql_text`, a typed query written as the SQL it means.
///
/// Arguments appear as `$1`, `$2`, … in the order the lowered query numbers them. The text is PostgreSQL's and binds to the
/// same query IR.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/query/term.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::query {

/// The SQL of a query without problems; `lowered` is what it was lowered to.
std::string sql_text(array_view<term> terms, query_view const& lowered);

/// What the text of a query depends on if a server is to run it.
struct server_dialect {
    /// Returns the SQL name of the enum type that a member is stored as, or an empty text.
    function_ref<std::string_view(table_shape const& table, std::size_t member)> enum_type;
    std::string_view inserted_objects;  ///< The columns and rows of an INSERT of objects.
    std::string_view schema = "public";
};
/// The SQL that gives a server's result the columns and types of `lowered`, with the keys of a page's cursor.
std::string sql_text(array_view<term> terms, query_view const& lowered, server_dialect const& dialect);

/// The SQL of the predicate in `from<table> | where(predicate)`.
std::string predicate_text(array_view<term> terms);

/// What a query that is put together at run time is run with.
struct composed_argument {
    std::string_view name;
    type_id type = type_id::unknown;  ///< unknown: what the place wants
    bool is_list = false;
    bool is_null = false;  ///< then parts that want it given (`where_given`) are left out
};
struct composed_sql {
    std::string text;
    std::vector<std::string_view> parameters;  ///< the arguments that are $1, $2, …
};

/// The SQL of a query as it stands: nothing is checked but the names of its arguments (42P02). Where nothing is selected, all
/// columns are, in the order of the structs; of a query that changes rows, those of the changed rows.
composed_sql sql_of(array_view<term> terms, array_view<composed_argument> arguments);

}  // namespace phantomdb::query
