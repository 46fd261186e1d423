/// @file Defines the definition statements: what changes the catalog. Private to the library; see session/core.hpp.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/parse/column_references.hpp>
#include <phantomdb/sql/session/ddl_retry.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// Runs a statement within CREATE SCHEMA. It is defined beside the table of statements, in dispatch/.
void run_schema_element(session_context& session, prepared_statement const& element);

/// Returns the kind of object that a generic statement such as DROP or COMMENT is about, as in "OBJECT_TABLE".
std::string_view object_type_of(ast statement);
/// OBJECT_TABLE → TABLE, as it stands in command tags.
std::string_view object_word(std::string_view type);

// --- names (names.ipp)

/// A name as it was written: `schema` is empty where none was.
struct written_name {
    std::string schema, name;
    std::int64_t location = -1;
    std::string database;                            ///< where it is written; only the session's own will do
    bool is_temporary = false, is_unlogged = false;  ///< as CREATE says
    std::string text() const { return schema.empty() ? name : schema + "." + name; }
};
written_name name_of(ast range_variable);
written_name name_of(ast_list parts);

std::optional<schema::relation_reference> find(session_context& session, written_name const& name);
/// 42809 for ALTER VIEW or COMMENT ON VIEW of what is no view, and so on. `object_type` is libpg_query's word. ALTER TABLE may say
/// it of all.
void require_said_type(written_name const& name, schema::relation_reference found, std::string_view object_type,
                       bool table_means_all = true);
/// 42P01, or 42809 '"x" is not a table'.
std::shared_ptr<schema::table_descriptor const> table_named(session_context& session, written_name const& name,
                                                            std::string_view text);
/// The same, locked by one of the session's ways to lock a table: as it is once the lock is there.
std::shared_ptr<schema::table_descriptor const> lock_table(session_context& session, written_name const& name,
                                                           std::string_view text,
                                                           void (session_context::*lock)(schema::object_id));
/// The schema a new object goes to. 3F000 at the name's place.
schema::schema_descriptor const& schema_for(session_context& session, written_name const& name, std::string_view text);
/// Where a new relation goes; 42P07 if the name is taken there.
schema::schema_descriptor const& place_for(session_context& session, written_name const& name,
                                           std::string_view text = {});
/// PostgreSQL's way of making up names: `table_column_key`, cut to 63 bytes, numbered until free.
std::string made_up_name(std::string_view first, std::string_view second, std::string_view label);
std::string free_relation_name(session_context& session, schema::object_id schema, std::string_view first,
                               std::string_view second, std::string_view label);
/// Ordinal of a column; 42703 'column "x" of relation "t" does not exist'.
std::int16_t column_named(schema::table_descriptor const& table, std::string_view name);
void refuse_system_objects(schema::object_id schema, std::string_view name);
/// 42704 for any tablespace but pg_default, which is the data directory. Empty: none was named.
void refuse_tablespace(std::string_view name);

/// Where a node's text begins.
inline std::size_t place_of(ast node) { return static_cast<std::size_t>(std::max<std::int64_t>(node.location(), 0)); }

// --- tables (table.ipp)

std::string create_table(session_context& session, ast node, std::string_view text);
std::string create_table_as(session_context& session, prepared_statement const& prepared,
                            std::span<nullable_datum const> parameters);
std::string alter_table(session_context& session, ast node, std::string_view text);
std::string rename(session_context& session, ast node, std::string_view text);
std::string create_index(session_context& session, ast node, std::string_view text);
std::string reindex(session_context& session, ast node, std::string_view text);
std::string change_schema(session_context& session, ast node, std::string_view text);
std::string drop(session_context& session, ast node, std::string_view text);
std::string truncate(session_context& session, ast node, std::string_view text);

/// A definition of columns and constraints under way; knits them into a table. One per CREATE or ALTER TABLE.
class table_builder {
public:
    table_builder(session_context& session, std::string_view text, schema::table_descriptor start, bool is_new)
        : session_(session), text_(text), table(std::move(start)), is_new_(is_new) {}

    /// Adds a column with its constraints.
    void add_column(ast definition);
    /// Adds a table constraint; `column` where it stands behind a column. `name` overrides a made-up name.
    void add_constraint(ast constraint, std::string_view column = {});
    void add_like(ast clause);
    /// INHERITS; before all that the table says itself. In sql/define/inherited_definition.ipp.
    void inherit(ast_list parents);
    /// Takes the columns and checks for PARTITION OF, without linking the tables.
    void copy_definition(schema::table_descriptor const& parent);
    /// Applies the defaults and constraints that PARTITION OF gives one of these columns.
    void add_column_options(ast definition);
    /// Adds an index like one of a table that has columns of the same names.
    void copy_index(schema::table_descriptor const& source, schema::index_descriptor index);
    /// Returns the name of a copied foreign key, or a generated one if it is taken.
    std::string free_key_name(schema::foreign_key_descriptor const& key);
    /// Adds a column that a parent has been given.
    void add_inherited_column(schema::column_descriptor const& of_parent);
    /// Writes what a column's domain asks for into the table.
    void take_domain(std::size_t ordinal);
    /// Makes a column an identity column; `constraint` has its options.
    void make_identity(std::int16_t ordinal, ast constraint);
    /// Foreign keys come last: they may refer to keys of the same table. Checks that stored expressions can be bound.
    void finish();

private:
    struct waiting_key {
        ast constraint;
        std::string column;
        bool deferrable = false, initially_deferred = false;
    };
    void add_key(ast constraint, std::string_view column, bool primary);
    void add_key_using_index(ast constraint, bool primary);
    void add_exclusion(ast constraint);
    void add_check(ast constraint, std::string_view column);
    void add_foreign_key(waiting_key const& waiting);
    void apply_attributes(ast_list constraints);
    std::int16_t key_column(std::string_view name, ast constraint);
    void set_default(schema::column_descriptor& column, ast constraint);
    void check_generated(bound_statement const& insert) const;
    void merge_equal_keys();
    void settle_expressions();
    void inherit_columns(schema::table_descriptor const& parent);
    void inherit_checks(schema::table_descriptor const& parent);
    /// The ordinal that a column of the table's own gets: that of an inherited one with its name, or the next.
    std::size_t place_of_column(std::string const& name) const;
    /// Makes the table's own column at `ordinal` one with the inherited column whose place it has taken.
    void merge_column(std::size_t ordinal, schema::column_descriptor const& inherited, bool says_default);
    void require_agreeing_definitions() const;
    /// `like`: whose range and steps it takes over; may be null.
    void add_sequence(schema::column_descriptor& column, std::int16_t ordinal, type_id type, ast_list options,
                      schema::sequence_descriptor const* like = nullptr);
    std::string constraint_name(ast constraint, std::string_view second, std::string_view label, bool is_relation);
    bool is_constraint_name(std::string_view name) const;

    session_context& session_;
    std::string_view text_;

public:
    schema::table_descriptor table;
    std::vector<schema::index_descriptor> new_indexes;  ///< to be filled from the rows
    std::vector<schema::check_descriptor> new_checks;   ///< to be checked against the rows
    std::vector<schema::foreign_key_descriptor> new_foreign_keys;

private:
    bool is_new_;
    struct written_key {
        schema::object_id id;
        bool is_named;
    };
    std::vector<written_key>
        written_keys_;  ///< The statement's PRIMARY KEY comes first, and then its UNIQUE constraints.
    std::vector<waiting_key> waiting_;
    std::vector<ast> exclusions_;  ///< Their expressions can be bound only when the table has all its columns.
    std::vector<std::size_t> new_generated_;      ///< ordinals of columns GENERATED … STORED
    std::vector<std::string> disputed_defaults_;  ///< names of columns for which parents have different defaults
    std::vector<schema::check_descriptor> merged_checks_;  ///< inherited ones that the table has said again
};

/// 42804 if a foreign key of `table`, or one to it, joins columns whose types do not fit (any more).
void require_comparable_references(session_context& session, schema::table_descriptor const& table);
/// The options of CREATE SEQUENCE, or of an identity column. Gives what RESTART says: the first number, if not START's.
std::optional<std::int64_t> apply_sequence_options(session_context& session, schema::sequence_descriptor& sequence,
                                                   ast_list options, std::string_view text);
/// Those of ALTER SEQUENCE: changes the descriptor and, with RESTART, the next value.
void change_sequence(session_context& session, schema::sequence_descriptor& sequence, ast_list options,
                     std::string_view text);
/// Another integer type, with its bounds where the sequence had those of the old one. `what` stands in the error, 22023.
void change_sequence_type(schema::sequence_descriptor& sequence, type_id type, std::string_view what);

// --- clauses without an effect (storage_options.ipp)

/// WITH (fillfactor = …) of a table or index: 22023 for a name that PostgreSQL does not have.
void check_storage_parameters(session_context& session, ast_list options, bool of_index);
void check_compression(session_context& session, std::string_view method, type_id type);
/// A WARNING for who asked for `what`.
void note_no_effect(session_context& session, std::string const& what);
/// The WARNING for UNLOGGED; `what` is "table" or "sequence".
void note_logged(session_context& session, std::string const& what, std::string const& name);
/// The WARNING for who asks for the LSM store where there is none: in a database that was opened in memory.
void note_engine(session_context& session, schema::engine wanted);
/// 42704 where there is none of the name, 42804 where it is for other types.
void check_operator_class(ast_list names, type_id type, schema::engine method);

// --- stored expressions (expressions.ipp)

/// NULL, with or without a type. As a default that is none.
bool is_null_constant(ast expression);
/// An expression as the catalog keeps it, with a meaning that no setting, time or name of a table changes (settled_text.hpp). `before`
/// and `behind` make a query of it.
std::string settled_expression(session_context& session, std::string_view before, std::string const& expression,
                               std::string_view behind);
/// Sequences that the text names by constants are named by their ids instead. 42P01.
void settle_sequences(session_context& session, ast tree, std::string_view text, text_edits& edits);
/// The types of CREATE TYPE that it names get their schemas: whoever reads the text next has another search path.
void settle_types(session_context& session, ast tree, std::string_view text, text_edits& edits);
/// Sets the default of a column, which has its type; `text` is `expression` as it was written.
void set_default_expression(session_context& session, schema::column_descriptor& column, ast expression,
                            std::string const& text);
/// Defaults that older versions kept as `nextval('name')` count with that sequence from now on, whatever becomes of its name.
void adopt_older_defaults(session_context& session);
/// Relations a query names, resolved now.
std::vector<schema::object_id> referenced_relations(session_context& session, ast query);
/// 0A000 "cannot use subquery in DEFAULT expression" (`where`), or "column reference" where there must be none.
void refuse_subqueries(ast expression, std::string_view text, std::string_view where, bool may_name_columns = true);
/// The text of an expression after a column was renamed.
std::string with_column_renamed(std::string const& expression, std::string_view from, std::string_view to);
/// The same with `text` as it stands in place of the name.
std::string with_column_written(std::string const& expression, std::string_view from, std::string_view text);

// --- the rest (schema.ipp, sequence.ipp, comment.ipp, view.ipp, role.ipp)

std::string create_schema(session_context& session, prepared_statement const& prepared);
std::string create_sequence(session_context& session, ast node, std::string_view text);
std::string alter_sequence(session_context& session, ast node, std::string_view text);
std::string create_view(session_context& session, prepared_statement const& prepared);
/// Returns the columns of a view with their domains, which older versions did not store.
std::vector<schema::column_descriptor> columns_with_domains(session_context& session,
                                                            schema::view_descriptor const& view);
/// Returns the stored query of a view with USING in place of each NATURAL.
std::string without_natural_joins(session_context& session, std::string const& query);
/// Sets or resets the options of a view. Throws 22023 for a name or value that PostgreSQL does not have.
void apply_view_options(schema::view_descriptor& view, ast_list options, bool sets);
/// Stores a view. Throws 0A000 if it has a check option but is not updatable.
void put_view(session_context& session, schema::view_descriptor const& view);
/// Returns the edits that make a query mean the same in every session. It must be bound with `notes_names`.
text_edits settling_edits(session_context& session, bound_statement const& bound, ast query, std::string_view text);
std::string comment_on(session_context& session, ast node, std::string_view text);
std::string create_role(session_context& session, ast node, std::string_view text);
std::string alter_role(session_context& session, ast node, std::string_view text);
std::string drop_role(session_context& session, ast node);
std::string rename_role(session_context& session, std::string const& from, std::string const& to);
void comment_on_role(session_context& session, std::string const& name, std::string comment);
/// GRANT and REVOKE of memberships.
std::string grant_role(session_context& session, ast node);
/// The role that a RoleSpec names: by its name, or as CURRENT_USER and its like. 42704.
std::shared_ptr<schema::role_descriptor const> role_of(session_context& session, ast specification);
/// 42501 unless the session's role is `role` or belongs to it.
void require_membership(session_context& session, schema::object_id role);

// --- privileges and owners (privileges.ipp)

/// GRANT and REVOKE of privileges.
std::string grant_privileges(session_context& session, ast node, std::string_view text);
std::string alter_default_privileges(session_context& session, ast node);
/// ALTER SCHEMA and ALTER DATABASE … OWNER TO.
std::string alter_owner(session_context& session, ast node);
std::string alter_large_object(session_context& session, ast node);
/// ALTER TABLE … OWNER TO, of a view or sequence, too.
void change_owner(session_context& session, schema::object_id relation, ast new_owner);
/// Makes a role the owner, and of a table's sequences, without asking who may.
void give_to(session_context& session, guarded_object const& object, schema::object_id owner);
/// 42501 unless the session's role may act for the owner; of an index, for that of its table. `word` names it in place of its kind.
void require_relation_owner(session_context& session, schema::relation_reference found, std::string_view word = {});
void require_schema_owner(session_context& session, schema::schema_descriptor const& place);
void require_database_owner(session_context& session, schema::database_descriptor const& database);
/// 42501 unless the session's role may make columns and domains of `domain` or, where that is 0, of `type`.
void require_type_usage(session_context& session, sql_type type, schema::object_id domain);
/// Owner and privileges of what the session's role makes now; `kind` as in pg_default_acl.
schema::object_access new_access(session_context& session, char kind, schema::object_id place);

// --- what belongs to a role (owned.ipp)

std::string reassign_owned(session_context& session, ast node);
std::string drop_owned(session_context& session, ast node);
/// 2BP01 while the role owns something or has rights on something.
void require_no_dependents(session_context& session, schema::role_descriptor const& role);
/// Forgets what ALTER DEFAULT PRIVILEGES said of a schema or database that goes.
void forget_default_privileges(session_context& session, schema::object_id place);

/// 42501 with this message unless the session's role has CREATEDB.
void require_creating_databases(session_context& session, std::string message);
/// Views that name this relation, directly.
std::vector<schema::object_id> views_over(schema::catalog const& catalog, schema::object_id relation);
/// What to do with views whose names cannot be changed one by one: their queries with aliases that have the old names, the better one first.
using renamed_views = std::map<schema::object_id, std::vector<std::string>>;
/// Binds the views over a relation against the edited catalog; 2BP01 or 0A000 if one of them no longer means the same.
void check_views_over(session_context& session, schema::object_id relation, std::string_view action,
                      renamed_views const& otherwise = {});
/// Before relations or columns get other names: writes these into the views that use them.
renamed_views rename_in_views(session_context& session, std::vector<new_name> const& names);
/// Before a column is dropped: takes its name out of the lists by which views name the table's columns.
void forget_column_in_views(session_context& session, schema::table_descriptor const& table, std::int16_t ordinal);

}  // namespace phantomdb::sql::ddl
