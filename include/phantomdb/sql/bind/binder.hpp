/// @file Defines `bind`: a parse tree and the catalog's names in, a typed query in the IR out.
///
/// SELECT, VALUES, INSERT, UPDATE and DELETE are bound, wherever they stand (inside EXPLAIN, COPY, CREATE TABLE AS, DECLARE).
/// Views are expanded; defaults, generated columns and CHECK conditions of a changed table become part of the query.
/// Types are resolved as PostgreSQL resolves them, and errors have its SQLSTATE, text and position.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/database/result_column.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/document_request.hpp>
#include <phantomdb/sql/bind/variables.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// What a relation or one of its columns is called from now on, for definitions that name it.
struct new_name {
    schema::object_id relation = 0;
    std::string column;  ///< its name so far; empty: the relation itself has another name or schema
    std::string text;    ///< as it is written, in quotes where it needs them
    /// Of a relation that gets an alias: its columns that are written with the relation's name are written with this instead.
    std::string qualifier = {};
};

class file_opener;  // sql/bind/file_scan.hpp
struct file_scan;

/// What binding depends on besides the statement.
struct bind_context {
    name_space names;
    format_settings const* formats = nullptr;
    std::string database_name;  ///< for `database.schema.table`
    /// Types of $1, $2, …; `unknown` is inferred. With `infer_parameters` there may be more in the statement than here.
    std::vector<sql_type> parameters;
    bool infer_parameters = false;
    std::span<nullable_datum const> values{};            ///< of `parameters`, for one run; usually empty
    std::span<nullable_datum const> parameter_values{};  ///< for the shapes of filters; empty while they are not known
    bool takes_literals = false;                         ///< the statement's constants will become parameters
    variable_names* variables = nullptr;                 ///< of the routine that the statement stands in
    /// Types of the columns that the result of a SELECT is assigned to: its values are converted as INSERT would. Empty: as they are.
    std::vector<sql_type> assigned_to;
    bool keep_unknown = false;      ///< a result column that is a constant in quotes stays of type unknown
    bool is_definition = false;     ///< the text is stored, and names routines with their schemas
    bool notes_names = false;       ///< fills `bound_statement::names`
    bool marks_base_types = false;  ///< Adds a cast wherever a value loses its domain, for lineage.hpp.
    std::vector<new_name> const* new_names = nullptr;  ///< where the statement uses one of these, `names` says so
    ast keyed_select{};                                ///< the SELECT of a cursor: it gets `bound_statement::row_keys`
    /// For WHERE CURRENT OF: the primary key of the table's row that a cursor is on. May be empty.
    std::function<std::vector<value>(std::string_view cursor, schema::table_descriptor const&)> cursor_key{};
    /// The statement gets the policies of this role. It is 0 where a statement is only analyzed, or checks rows for DDL.
    schema::object_id policy_role = 0;
    bool refuses_policies = false;       ///< `row_security` is off.
    bool ignores_view_triggers = false;  ///< A change of a view binds only if the view is automatically updatable.
    /// Opens the files of `read_csv` and related functions. It is null for stored definitions, which cannot read files.
    file_opener* files = nullptr;
};

/// What a name of the statement's text stands for, wherever its tables get other columns.
struct noted_name {
    enum class kind : std::uint8_t {
        prefix,     ///< `text` belongs in front of the name
        word,       ///< `text` takes the place of the name: of an output in GROUP BY, its number
        star,       ///< `text` has the columns that the star stands for
        table,      ///< the same for TABLE t; `location` is that of the table's name
        column,     ///< `text` takes the place of the last part of the name: bind_context::new_names
        relation,   ///< and of the whole name
        qualifier,  ///< and of all parts but the last
        natural,    ///< `text` lists the columns of a NATURAL JOIN; `location` is the first one in its right operand.
        variable,   ///< The name means a variable, or a field of one.
    };
    kind what = kind::prefix;
    std::int64_t location = -1;  ///< its first byte
    std::string text;
};

/// Where a literal of a query has its value from.
struct literal_source {
    enum class step : std::uint8_t {
        other,  ///< not from a constant of the statement's own text
        token,  ///< a constant of the text, as it stands there
        read,   ///< literal `from`, characters, read as the type of this one
        cast,   ///< literal `from`, cast
    };
    step how = step::other;
    bool explicit_cast = false;
    /// More of the query than the values of literals made from this one would be different with another value.
    bool decides = false;
    query::node from = query::none;
    std::int64_t location = -1;  ///< `token`: the byte of the script; that of the sign for a negative number
};

/// Where the primary key of a table stands among the columns of a cursor's query, behind those that were asked for.
struct row_key {
    std::shared_ptr<schema::table_descriptor const> table;
    std::size_t first_column = 0;
};

/// A statement ready to be planned.
struct bound_statement {
    query::query_builder query;
    /// By `relation.table`. System tables are among them (id below `schema::first_user_id`).
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    std::vector<result_column> columns;  ///< empty where no rows come back
    query::node output = query::none;    ///< the source whose columns are the result's, or none
    std::vector<sql_type> parameters;    ///< all resolved
    std::string tag;                     ///< "SELECT", "INSERT", "UPDATE", "DELETE"
    bool read_only = true;               ///< neither changes nor locks rows, here or in a CTE
    /// False where a literal was read by the clock ('now', 'today'). Literals are read under `bind_context::formats` in any
    /// case: whoever keeps the statement binds it again after those changed.
    bool cacheable = true;
    /// The domains that parameters were inferred from, by their place in `parameters`, which has the base types.
    std::vector<std::pair<std::size_t, schema::object_id>> parameter_domains;
    /// Parameters choose the index of ON CONFLICT: to run, the statement is bound again with `bind_context::values`.
    bool needs_values = false;
    std::vector<row_key> row_keys;
    std::vector<schema::object_id> locked_hierarchies;  ///< tables whose rows are locked through an ancestor, and those
    std::optional<error> refusal;                       ///< raised when the statement is run
    std::vector<literal_source> literal_sources;        ///< by literal
    std::vector<noted_name> names;                      ///< as `bind_context::notes_names` asks, also in subqueries
    std::vector<relation_use> uses;  ///< of tables and views, in the order in which rights are asked for
    std::vector<schema::collation_descriptor> collations;  ///< of `columns`; empty if all are the default
    std::uint64_t catalog_version = 0;
    schema::object_id policy_role = 0;      ///< A statement that uses row-level security is valid for this role alone.
    std::vector<bound_call> calls;          ///< inner ones first
    std::vector<bound_operator> operators;  ///< likewise
    std::vector<schema::object_id> casts;   ///< The statement uses these casts of the catalog.
    bool changes_descriptions = false;      ///< UPDATE or DELETE of pg_description: sql/define/descriptions.hpp runs it
    std::vector<document_request> document_requests;
    std::vector<std::shared_ptr<file_scan>> file_scans;  ///< Their files stay open as long as the statement lives.
};

/// Binds a statement. `text` is the script the parse tree came from, for positions; may be empty.
/// Throws `error`; never fails otherwise. Thread-safe. Time grows linearly with the statement but for names: columns in
/// scope times references.
bound_statement bind(ast statement, std::string_view text, bind_context const& context);

/// Whether `text`, read as `to`, asks the clock: 'now', 'today', 'tomorrow', 'yesterday'.
bool asks_the_clock(std::string_view text, type_id to);

/// Whether `bind` takes the statement; everything else is a utility statement.
bool is_query(ast statement);

}  // namespace phantomdb::sql
