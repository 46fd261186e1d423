/// @file Defines `complete`: the words that may stand at a place in a text of SQL. The shell and the console share it.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

enum class completion_kind {
    column,
    join,
    alias,
    table,
    view,
    index,
    sequence,
    schema,
    function,
    type,
    role,
    database,
    setting,
    keyword
};

/// "column", "join", …
std::string_view name_of(completion_kind kind);

struct completion_word {
    std::string
        text;  ///< to insert: in double quotes where SQL needs them; of a join, `orders on orders.customer_id = c.id`
    completion_kind kind = completion_kind::keyword;
    std::string detail;  ///< to show beside it: the type of a column, the schema of a table; may be empty
};

struct completions {
    std::size_t from = 0;  ///< a word replaces the bytes from here to the cursor
    std::vector<completion_word>
        words;  ///< those that begin with what is typed, in any letter case; the likeliest first
};

/// Runs one SELECT over pg_catalog in the user's session and gives its rows as text, NULL as "". Where it cannot, as in a failed
/// transaction, it gives no rows, and keywords are still completed. What it throws passes through `complete`.
using catalog_query = std::function<std::vector<std::vector<std::string>>(std::string const& select)>;

/// `text` is UTF-8 and may hold several statements, finished or not; `cursor` counts bytes. Text behind the cursor counts too, so
/// `select o.| from orders o` gives the columns of orders. Gives nothing within a string or a comment. Keeps no state.
completions complete(std::string_view text, std::size_t cursor, catalog_query const& ask);

}  // namespace phantomdb::sql
