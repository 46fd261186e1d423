/// @file Declares `table_alteration`, which runs the subcommands of ALTER TABLE. Private to the library.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// Runs the subcommands of one ALTER TABLE. Each finishes its edit, so that the next sees it.
class table_alteration {
public:
    /// `only`: the statement says ONLY.
    table_alteration(session_context& session, std::string_view text, schema::object_id table, bool only = false)
        : session_(session), text_(text), id_(table), only_(only) {}

    void run(ast_list commands);

    /// Drops a column with all that depends on it.
    void remove(std::string const& name) { drop_column(name, true, true); }
    /// Builds an index like one of the partitioned table, and returns its ID.
    schema::object_id copy_index(schema::table_descriptor const& parent, schema::index_descriptor index);
    /// Drops the indexes of partitions that are attached to one of this table.
    void remove_attached_indexes(schema::object_id index);

private:
    std::shared_ptr<schema::table_descriptor const> now() { return session_.edit().now().table(id_); }

    schema::column_descriptor column(std::string const& name) {
        auto const table = now();
        return table->columns[static_cast<std::size_t>(column_named(*table, name))];
    }

    std::string written() { return quote_name(now()->schema_name) + "." + quote_name(now()->name); }

    /// Reads every living column of the table; `expression(i)` may stand in for one.
    template <class Expression>
    std::string reading(schema::table_descriptor const& table, Expression const& expression) {
        std::string list;
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            if (table.columns[i].dropped) continue;
            std::string instead = expression(i);
            list += (list.empty() ? "" : ", ") + (instead.empty() ? quote_name(table.columns[i].name) : instead);
        }
        return "SELECT " + list + " FROM ONLY " + written();
    }
    std::string reading(schema::table_descriptor const& table) {
        return reading(table, [](std::size_t) { return std::string(); });
    }

    /// Text of an expression whose clause begins with `word`.
    std::string expression_text(std::string_view word, ast expression) {
        return std::string(clause_behind(text_, word, place_of(expression)));
    }

    [[noreturn]] static void throw_no_constraint(schema::table_descriptor const& table, std::string const& name) {
        throw error(errc::undefined_object,
                    "constraint \"" + name + "\" of relation \"" + table.name + "\" does not exist");
    }

    [[noreturn]] static void throw_not_identity(schema::table_descriptor const& table, std::string const& name) {
        throw error(errc::object_not_in_prerequisite_state,
                    "column \"" + name + "\" of relation \"" + table.name + "\" is not an identity column");
    }

    // ---- alter.ipp ----

    void run_command(ast command);
    void run_type_changes(std::vector<ast> const& commands);
    /// Whether the command drops a column that a USING clause of the same statement still has to read.
    bool is_drop_of_using_input(ast command, std::vector<ast> const& type_changes);
    void apply(ast command);

    // ---- alter_column_type.ipp ----

    /// Changes one column of `after`. Returns the expression of its new value, or nothing if the stored bytes can stay.
    std::optional<std::string> change_type(schema::table_descriptor const& before, schema::table_descriptor& after,
                                           std::size_t ordinal, ast definition);
    /// Changes all types in one rewrite, in which every USING clause reads the row as it was before the statement.
    void change_types(std::vector<ast> const& commands);
    /// An index with a COLLATE of its own may compare otherwise than its changed column.
    void require_referable(schema::table_descriptor const& table) const;
    /// The type of an expression over the table; unknown for a constant in quotes.
    type_id type_of_expression(std::string const& expression, bool is_definition = false);

    // ---- alter_columns.ipp ----

    bool has_rows();
    bool is_volatile(std::string const& expression);
    void add_column(ast definition, bool missing_ok);
    /// Returns false where the table has had such a column, and so its children have it.
    bool inherit_column(schema::column_descriptor const& of_parent);
    void finish_new_column(table_builder& builder, schema::table_descriptor const& before);
    /// Gives the existing rows a value for the builder's last column, or leaves that to `fill_new_columns`.
    void fill_new_column(table_builder& builder, schema::table_descriptor const& before);
    /// Computes the values of all added columns in one rewrite, so that volatile defaults run row by row.
    void fill_new_columns();
    void set_default(std::string const& name, ast expression);
    void set_not_null(std::string const& name, bool wanted);
    void add_identity(std::string const& name, ast constraint);
    void set_identity(std::string const& name, ast_list options);
    void drop_identity(std::string const& name, bool missing_ok);
    void drop_expression(std::string const& name, bool missing_ok);

    // ---- alter_constraints.ipp ----

    /// Foreign keys of other tables that need this index; dropped with CASCADE, else in the way.
    void release_references(schema::table_descriptor const& table, schema::index_descriptor const& index,
                            std::string const& what, bool cascade);
    /// In PostgreSQL, ALL includes the internal triggers that check this table's foreign keys and that run the actions
    /// of foreign keys to it. Only a superuser may disable those.
    void switch_foreign_keys(bool disables);
    void require_index(std::string const& name);
    void finish(table_builder& builder, bool validate_now);
    void pass_constraints_down(table_builder const& builder);
    void add_constraint(ast constraint);
    void validate(std::string const& name);
    void set_deferral(std::string const& name, ast constraint);
    /// Removes an index; where it was the primary key, the rows get numbers for keys.
    void remove_index(std::size_t at);
    void drop_constraint(std::string const& name, bool cascade, bool missing_ok);
    /// What a child has from this table alone goes with it. Under ONLY it becomes the child's own.
    void drop_inherited_checks(std::string const& name);

    // ---- alter_drop_column.ipp ----

    /// A column that a child has from this table alone goes with it. Under ONLY it becomes the child's own.
    void drop_inherited_columns(std::string const& name, bool cascade);
    /// Drops the views, triggers, generated columns, indexes and constraints that use the column.
    void drop_dependents_of_column(std::string const& name, bool cascade);
    void drop_column(std::string const& name, bool cascade, bool missing_ok);
    /// Sequences that went with a column, unless other columns count with them.
    void drop_sequences(std::vector<schema::object_id> const& sequences, bool cascade);
    void drop_columns_computed_from(std::string const& name, std::string const& what, bool cascade);
    /// A use of the whole row counts only if the column `is_dropped`, and never in a policy.
    std::vector<schema::object_id> views_using(std::int16_t ordinal, bool is_dropped);
    void drop_views_using(std::int16_t ordinal, std::string const& what, bool cascade);

    // ---- alter_storage.ipp ----

    void set_options(ast_list options, bool resets);
    void set_access_method(std::string const& name);

    session_context& session_;
    std::string_view text_;
    schema::object_id id_;
    bool only_;

    /// Columns that are in the catalog, while the rows are still stored as `before` describes them.
    struct unfilled_columns {
        schema::table_descriptor before;
        std::set<std::size_t> computed;  ///< The ordinals of those whose default is evaluated for each row.
        std::vector<schema::check_descriptor> checks;
        std::vector<schema::foreign_key_descriptor> foreign_keys;
    };
    std::optional<unfilled_columns> unfilled_;
};

/// Where the store moves objects online, it does so before anything is locked: readers and writers go on. The catalog
/// follows in the transaction; if that is undone, the rows stay where they are now, which nobody sees.
void move_before_locking(session_context& session, ast node, schema::table_descriptor const& table);
/// ALTER INDEX … SET ACCESS METHOD, which PostgreSQL does not have: the entries go to another engine as they are, as the rows of
/// a table do. A primary key is the table itself. Entries of a hash index have other keys than those of the others.
void set_index_access_method(session_context& session, schema::relation_reference found, std::string const& name);

}  // namespace phantomdb::sql::ddl
