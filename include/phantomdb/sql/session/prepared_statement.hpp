/// @file Defines `prepared_statement`, a parsed statement with its cached plans. Private to the library.
#pragma once

#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct compiled_query;

/// Parsed, and bound when it is a query. What was bound is replaced when the catalog or the settings it depends on moved.
class prepared_statement {
public:
    parsed_script script;
    std::optional<statement> parsed;    ///< nothing: an empty text
    std::vector<sql_type> given_types;  ///< of its parameters; all of them, once `session::prepare` is done
    decltype(bound_statement::parameter_domains) parameter_domains;
    /// Serves for other texts too: compiled with the constants of its text turned into parameters (literal_slots.hpp).
    bool literals_apart = false;
    mutable std::shared_ptr<compiled_query const> compiled;  ///< null for utility statements
    /// Plans for other shapes of JSON parameters, the least recently used first.
    mutable std::vector<std::shared_ptr<compiled_query const>> other_shapes;
    bool infer_parameters = false;
    variable_names* variables = nullptr;  ///< bind_context::variables
    bool is_cursor = false;               ///< the query of a DECLARE: its first rows matter most
    bool reads_all_rows = false;          ///< DDL checks or rewrites a table with it, so policies do not apply.
    bool is_definition = false;         ///< stored text: its names were found once, and need no USAGE on their schemas
    std::vector<sql_type> assigned_to;  ///< bind_context::assigned_to
    /// What was prepared gives these columns for good: clients read rows by what they were told once.
    std::optional<std::vector<result_column>> promised;
    /// The query inside of a prepared DECLARE, EXPLAIN or CREATE TABLE AS, which the parameters belong to.
    std::shared_ptr<prepared_statement const> inner;
    /// The query of a DECLARE that was not prepared, once that has run.
    mutable std::shared_ptr<prepared_statement const> cursor_query;
    bool has_row_keys = false;   ///< bind_context::keyed_select
    std::uint8_t rows_read = 0;  ///< the caller reads only so many rows, as SELECT INTO does; 0: all
    // For pg_prepared_statements.
    bool is_from_sql = false;
    mutable std::int64_t named_at = 0, runs = 0;
    mutable std::shared_ptr<monitor::statement_identity const> identity;  ///< from its first run on
    /// Where the text ended in a comment: the cached statement without that, which portals run, and the text as it was sent.
    std::shared_ptr<prepared_statement const> uncommented;
    std::string commented_text;

    /// Settles the types of its parameters and of its columns: whatever becomes of the tables, they stay (0A000 where they can't).
    void promise(compiled_query const& made);

    ast node() const { return parsed ? parsed->node : ast(); }
    std::string_view text() const { return script.text(); }
};

/// A statement within another, as in EXPLAIN, DECLARE and COPY.
inline std::shared_ptr<prepared_statement const> inner_statement(prepared_statement const& outer, ast tree) {
    auto inner = std::make_shared<prepared_statement>();
    inner->script = outer.script;
    inner->parsed = statement{tree, outer.parsed->begin, outer.parsed->end};
    return inner;
}

}  // namespace phantomdb::sql
