#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/alter_passes.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/shards/table_places.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// Runs the subcommands of one ALTER TABLE. Each finishes its edit, so that the next sees it.
class table_alteration {
public:
    /// `only`: the statement says ONLY.
    table_alteration(session_context& session, std::string_view text, schema::object_id table, bool only = false)
        : session_(session), text_(text), id_(table), only_(only) {}

    void run(ast_list commands) {
        auto passes = commands_by_pass(commands);
        std::vector<ast> const& type_changes = passes[alter_pass::change_type];
        std::vector<ast> postponed_drops;
        for (ast command : passes[alter_pass::drop]) {
            if (!is_drop_of_using_input(command, type_changes)) {
                run_command(command);
                continue;
            }
            refuse_breaking_inheritance(session_, id_, command, only_);
            drop_dependents_of_column(std::string(command.text("name")), command.text("behavior") == "DROP_CASCADE");
            session_.finish_edit();
            postponed_drops.push_back(command);
        }
        run_type_changes(type_changes);
        for (ast command : postponed_drops) run_command(command);
        for (auto pass = passes.upper_bound(alter_pass::change_type); pass != passes.end(); ++pass) {
            for (ast command : pass->second) {
                if (pass_of(command) == alter_pass::change_type) run_type_changes({command});
                else run_command(command);
            }
            fill_new_columns();
        }
    }

    /// Drops a column with all that depends on it.
    void remove(std::string const& name) { drop_column(name, true, true); }

private:
    void run_command(ast command) {
        refuse_breaking_inheritance(session_, id_, command, only_);
        std::vector<schema::object_id> const descendants = only_ || !is_repeated_for_descendants(*now(), command)
                                                               ? std::vector<schema::object_id>()
                                                               : lock_descendants(session_, id_);
        apply(command);
        for (schema::object_id const id : descendants) table_alteration(session_, text_, id).apply(command);
    }

    void run_type_changes(std::vector<ast> const& commands) {
        if (commands.empty()) return;
        for (ast command : commands) refuse_breaking_inheritance(session_, id_, command, only_);
        auto const descendants = only_ ? std::vector<schema::object_id>() : lock_descendants(session_, id_);
        change_types(commands);
        for (schema::object_id const id : descendants) table_alteration(session_, text_, id).change_types(commands);
    }

    /// Whether the command drops a column that a USING clause of the same statement still has to read.
    bool is_drop_of_using_input(ast command, std::vector<ast> const& type_changes) {
        std::string_view const name = command.text("name");
        if (command.text("subtype") != "AT_DropColumn" || now()->find_column(name) < 0) return false;
        bool is_read = false;
        for (ast change : type_changes) {
            if (change.text("name") == name) return false;
            auto const inputs = referenced_columns(change["def"]["raw_default"]);
            is_read |= std::ranges::count(inputs, name) > 0 || std::ranges::count(inputs, now()->name) > 0;
        }
        return is_read;
    }

    void apply(ast command) {
        std::string_view what = command.text("subtype");
        std::string name(command.text("name"));
        bool cascade = command.text("behavior") == "DROP_CASCADE", missing_ok = command.flag("missing_ok");
        if (what == "AT_AddColumn") add_column(command["def"], missing_ok);
        else if (what == "AT_AddInherit") attach_to_parent(session_, id_, command["def"]);
        else if (what == "AT_DropInherit") detach_from_parent(session_, id_, command["def"]);
        else if (what == "AT_DropColumn") drop_column(name, cascade, missing_ok);
        else if (what == "AT_ColumnDefault") set_default(name, command["def"]);
        else if (what == "AT_SetNotNull") set_not_null(name, true);
        else if (what == "AT_DropNotNull") set_not_null(name, false);
        else if (what == "AT_AddConstraint") add_constraint(command["def"]);
        else if (what == "AT_DropConstraint") drop_constraint(name, cascade, missing_ok);
        else if (what == "AT_ValidateConstraint") validate(name);
        else if (what == "AT_AlterConstraint") set_deferral(command["def"]);
        else if (what == "AT_AddIdentity") add_identity(name, command["def"]);
        else if (what == "AT_SetIdentity") set_identity(name, command["def"].list("items"));
        else if (what == "AT_DropIdentity") drop_identity(name, missing_ok);
        else if (what == "AT_DropExpression") drop_expression(name, missing_ok);
        else if (what == "AT_SetAccessMethod") set_access_method(name);
        else if (what == "AT_SetCompression")
            check_compression(session_, command["def"].text("sval"), column(name).type.id);
        else if (what == "AT_SetRelOptions" || what == "AT_ResetRelOptions")
            set_options(command["def"].list("items"), what == "AT_ResetRelOptions");
        else if (what == "AT_SetStatistics" || what == "AT_SetStorage") {
            if (!name.empty()) column(name);
            note_no_effect(session_, what == "AT_SetStatistics" ? "SET STATISTICS" : "SET STORAGE");
        } else if (what == "AT_SetOptions") {
            if (!set_reservable(session_, id_, name, command["def"].list("items"), false))
                note_no_effect(session_, "SET (…) of a column");
        } else if (what == "AT_ResetOptions") set_reservable(session_, id_, name, command["def"].list("items"), true);
        else if (what == "AT_ClusterOn") {
            require_index(name);
            note_no_effect(session_, "CLUSTER ON");
        } else if (what == "AT_ReplicaIdentity") {
            if (std::string const index(command["def"].text("name")); !index.empty()) require_index(index);
            note_no_effect(session_, "REPLICA IDENTITY");
        } else if (what == "AT_SetUnLogged") note_logged(session_, "table", now()->name);
        else if (switch_triggers(session_, id_, command)) {
            if (what == "AT_DisableTrigAll" || what == "AT_EnableTrigAll")
                switch_foreign_keys(what == "AT_DisableTrigAll");
        } else if (what == "AT_ChangeOwner") change_owner(session_, id_, command["newowner"]);
        else if (what == "AT_DropCluster" || what == "AT_SetLogged") {
            return;  // settings of what PhantomDB does not have
        } else {
            throw error(errc::feature_not_supported, "this form of ALTER TABLE is not supported")
                .with_detail(std::string(what));
        }
        session_.finish_edit();
    }

    std::shared_ptr<schema::table_descriptor const> now() { return session_.edit().now().table(id_); }

    schema::column_descriptor column(std::string const& name) {
        auto const table = now();
        return table->columns[static_cast<std::size_t>(column_named(*table, name))];
    }

    /// In PostgreSQL, ALL includes the internal triggers that check this table's foreign keys and that run the actions
    /// of foreign keys to it. Only a superuser may disable those.
    void switch_foreign_keys(bool disables) {
        auto const table = now();
        if (table->foreign_keys.empty() && table->referenced_by.empty()) return;
        if (disables && !session_.is_superuser()) {
            return session_.note(severity::warning, errc::warning,
                                 "foreign keys of table \"" + table->name + "\" are still enforced", {},
                                 "Only a superuser can disable the triggers of foreign keys.");
        }
        std::set<schema::object_id> owners(table->referenced_by.begin(), table->referenced_by.end());
        owners.insert(id_);
        for (schema::object_id const id : owners) {
            auto const owner = session_.edit().now().table(id);
            if (!owner) continue;
            schema::table_descriptor next = *owner;
            bool is_changed = false;
            for (auto& key : next.foreign_keys) {
                if (id == id_) is_changed |= std::exchange(key.disabled_in_child, disables) != disables;
                if (key.referenced_table == id_)
                    is_changed |= std::exchange(key.disabled_in_parent, disables) != disables;
            }
            if (!is_changed) continue;
            session_.lock_for_definition(id);
            session_.edit().put(std::move(next));
        }
    }

    void set_options(ast_list options, bool resets) {
        if (!resets) check_storage_parameters(session_, options, false);
        alter_feed(session_, id_, options, resets);
        schema::table_descriptor table = *now();
        if (set_place_options(table, options, resets ? option_clause::reset : option_clause::set))
            session_.edit().put(std::move(table));
    }

    void require_index(std::string const& name) {
        auto const table = now();
        auto const is_called = [&](schema::index_descriptor const& index) { return index.name == name; };
        if (std::ranges::any_of(table->indexes, is_called)) return;
        throw error(errc::undefined_object, "index \"" + name + "\" for table \"" + table->name + "\" does not exist");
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

    bool has_rows() {
        bool any = false;
        session_.core().query("SELECT 1 FROM ONLY " + written() + " LIMIT 1",
                              [&](std::span<nullable_datum const>) { any = true; });
        return any;
    }

    bool is_volatile(std::string const& expression) {
        bind_context context = session_.binding();
        context.is_definition = true;
        parsed_script script = parse("SELECT " + expression);
        bound_statement bound = sql::bind(script.statements().front().node, {}, context);
        return std::any_of(bound.query.expressions.begin(), bound.query.expressions.end(),
                           [](query::expression const& e) {
                               return e.kind == query::expression_kind::call &&
                                      signature_of(e.function).changes() == volatility::volatile_;
                           });
    }

    void finish(table_builder& builder, bool validate_now) {
        auto before = session_.catalog().table(id_);
        builder.finish();
        session_.finish_edit();
        auto after = session_.catalog().table(id_);
        bool rekeyed = (before->primary_key() == nullptr) != (after->primary_key() == nullptr);
        if (rekeyed) {
            for (auto const& key : after->primary_key()->keys) {
                verify_not_null(session_, *after, static_cast<std::size_t>(key.column));
            }
            // The rows still lie as `before` says: they are read through it.
            schema::table_descriptor old_keys = *after;
            old_keys.indexes = before->indexes;
            session_.edit().put(old_keys);
            rewrite(session_, *before, *after, reading(*after));
        } else {
            for (auto const& index : builder.new_indexes) {
                for (std::size_t i = 0; i < after->indexes.size(); ++i) {
                    if (after->indexes[i].id == index.id) fill_index(session_, *after, i);
                }
            }
        }
        if (!validate_now) return;
        for (auto const& check : builder.new_checks) verify_check(session_, *after, check);
        for (auto const& key : builder.new_foreign_keys) verify_foreign_key(session_, *after, key);
    }

    void add_column(ast definition, bool missing_ok) {
        std::string name(definition.text("colname"));
        schema::table_descriptor before = *now();
        if (missing_ok && before.find_column(name) >= 0) {
            session_.note(severity::notice, errc::duplicate_column,
                          "column \"" + name + "\" of relation \"" + before.name + "\" already exists, skipping");
            return;
        }
        auto const is_generated = [](ast constraint) { return constraint.text("contype") == "CONSTR_GENERATED"; };
        if (std::ranges::any_of(definition.list("constraints"), is_generated)) {
            fill_new_columns();  // The expression may read them.
            before = *now();
        }
        table_builder builder(session_, text_, before, false);
        builder.add_column(definition);
        finish_new_column(builder, before);
        if (!before.children.empty()) fill_new_columns();  // The rows of a parent get their values first.
        std::vector<schema::object_id> givers{id_};
        for (std::size_t i = 0; i < givers.size(); ++i) {
            for (schema::object_id const child : lock_children(session_, givers[i])) {
                if (table_alteration(session_, text_, child).inherit_column(column(name))) givers.push_back(child);
            }
        }
        pass_checks_down(builder);
    }

    /// Returns false where the table has had such a column, and so its children have it.
    bool inherit_column(schema::column_descriptor const& of_parent) {
        schema::table_descriptor const before = *now();
        if (before.find_column(of_parent.name) >= 0) {
            require_matching_column(before, column(of_parent.name), of_parent);
            session_.note(severity::notice, sqlstate{"00000"},
                          "merging definition of column \"" + of_parent.name + "\" for child \"" + before.name + "\"");
            return false;
        }
        table_builder builder(session_, text_, before, false);
        builder.add_inherited_column(of_parent);
        finish_new_column(builder, before);
        fill_new_columns();
        return true;
    }

    void pass_checks_down(table_builder const& builder) {
        if (only_ || builder.table.children.empty()) return;
        for (auto const& check : builder.new_checks) {
            if (schema::is_inheritable(check)) pass_check_down(session_, id_, check.name);
        }
    }

    void finish_new_column(table_builder& builder, schema::table_descriptor const& before) {
        std::string const name = builder.table.columns.back().name;
        fill_new_column(builder, before);
        check_uses_of_fields(session_, schema::row_type_id(id_));
        // Views of older versions name columns without their table.
        check_views_over(session_, id_, "add column \"" + name + "\"");
    }

    /// Gives the existing rows a value for the builder's last column, or leaves that to `fill_new_columns`.
    void fill_new_column(table_builder& builder, schema::table_descriptor const& before) {
        bool const filled = has_rows();
        std::string const name = builder.table.columns.back().name;
        schema::column_descriptor& column = builder.table.columns.back();
        bool computed = column.generated != schema::generation::none || column.sequence != 0;
        std::string expression = column.default_expression;
        bool needs_rewrite = false;
        if (filled && !expression.empty()) {
            needs_rewrite = computed || is_volatile(expression);
            if (!needs_rewrite)
                column.missing = session_.core().default_of(builder.table, builder.table.columns.size() - 1);
        }
        bool is_null = !needs_rewrite && (!column.missing || column.missing->is_null());
        if (filled && column.not_null && is_null) {
            throw error(errc::not_null_violation,
                        "column \"" + name + "\" of relation \"" + before.name + "\" contains null values")
                .on_table(before.schema_name, before.name)
                .on_column(name);
        }
        if (!needs_rewrite && !unfilled_) return finish(builder, filled);
        if (!unfilled_) unfilled_ = unfilled_columns{before, {}, {}, {}};
        if (needs_rewrite) unfilled_->computed.insert(builder.table.columns.size() - 1);
        builder.finish();
        session_.finish_edit();
        std::ranges::copy(builder.new_checks, std::back_inserter(unfilled_->checks));
        std::ranges::copy(builder.new_foreign_keys, std::back_inserter(unfilled_->foreign_keys));
    }

    /// Computes the values of all added columns in one rewrite, so that volatile defaults run row by row.
    void fill_new_columns() {
        if (!unfilled_) return;
        unfilled_columns const added = *std::exchange(unfilled_, std::nullopt);
        schema::table_descriptor const after = *now();
        auto const value_of = [&](std::size_t i) {
            return added.computed.contains(i) ? "(" + after.columns[i].default_expression + ")" : std::string();
        };
        rewrite(session_, added.before, after, reading(after, value_of), {}, true);
        for (auto const& check : added.checks) verify_check(session_, after, check);
        for (auto const& key : added.foreign_keys) verify_foreign_key(session_, after, key);
    }

    void set_default(std::string const& name, ast expression) {
        schema::table_descriptor table = *now();
        auto const ordinal = static_cast<std::size_t>(column_named(table, name));
        auto& column = table.columns[ordinal];
        if (column.generated == schema::generation::always_stored) {
            throw error(errc::syntax_error,
                        "column \"" + name + "\" of relation \"" + table.name + "\" is a generated column");
        }
        if (column.generated != schema::generation::none) {
            throw error(errc::syntax_error,
                        "column \"" + name + "\" of relation \"" + table.name + "\" is an identity column");
        }
        if (expression) refuse_subqueries(expression, text_, "DEFAULT expression", false);
        column.default_of_domain = false;
        if (expression) {
            set_default_expression(session_, column, expression, expression_text("default", expression));
        } else {
            column.sequence = 0;
            column.default_expression.clear();
            copy_domain(session_.edit().now(), table, ordinal);
        }
        table_builder(session_, text_, std::move(table), false).finish();
    }

    void set_not_null(std::string const& name, bool wanted) {
        schema::table_descriptor table = *now();
        auto ordinal = static_cast<std::size_t>(column_named(table, name));
        auto& column = table.columns[ordinal];
        if (!wanted) {
            if (column.generated == schema::generation::always_as_identity ||
                column.generated == schema::generation::by_default_as_identity) {
                throw error(errc::syntax_error,
                            "column \"" + name + "\" of relation \"" + table.name + "\" is an identity column");
            }
            if (auto const* primary = table.primary_constraint()) {
                for (auto const& key : primary->keys) {
                    if (static_cast<std::size_t>(key.column) == ordinal) {
                        throw error(errc::invalid_table_definition, "column \"" + name + "\" is in a primary key");
                    }
                }
            }
        } else if (!column.not_null) {
            verify_not_null(session_, table, ordinal);
        }
        column.not_null = wanted;
        session_.edit().put(std::move(table));
    }

    void add_constraint(ast constraint) {
        table_builder builder(session_, text_, *now(), false);
        builder.add_constraint(constraint);
        finish(builder, !constraint.flag("skip_validation"));
        pass_checks_down(builder);
        if (only_ || constraint.text("contype") != "CONSTR_PRIMARY") return;
        auto const table = now();
        for (schema::object_id const id : lock_descendants(session_, id_)) {
            for (auto const& key : table->primary_constraint()->keys) {
                table_alteration(session_, text_, id)
                    .set_not_null(table->columns[static_cast<std::size_t>(key.column)].name, true);
                session_.finish_edit();
            }
        }
    }

    void validate(std::string const& name) {
        schema::table_descriptor table = *now();
        auto const validate_named = [&](auto& constraints, auto const& verify) {
            for (auto& constraint : constraints) {
                if (constraint.name != name) continue;
                verify(session_, table, constraint);  // older versions called all of them valid
                return constraint.validated = true;
            }
            return false;
        };
        if (!validate_named(table.checks, verify_check) && !validate_named(table.foreign_keys, verify_foreign_key))
            throw_no_constraint(table, name);
        session_.edit().put(std::move(table));
    }

    void set_deferral(ast constraint) {
        schema::table_descriptor table = *now();
        std::string const name(constraint.text("conname"));
        auto const is_named = [&](auto const& one) { return one.name == name; };
        auto const key = std::ranges::find_if(table.foreign_keys, is_named);
        if (key == table.foreign_keys.end()) {
            if (std::ranges::none_of(table.checks, is_named) && std::ranges::none_of(table.indexes, is_named))
                throw_no_constraint(table, name);
            throw error(errc::wrong_object_type, "constraint \"" + name + "\" of relation \"" + table.name +
                                                     "\" is not a foreign key constraint");
        }
        run_pending_checks(session_, table);
        key->deferrable = constraint.flag("deferrable");
        key->initially_deferred = constraint.flag("initdeferred");
        session_.edit().put(std::move(table));
    }

    [[noreturn]] static void throw_no_constraint(schema::table_descriptor const& table, std::string const& name) {
        throw error(errc::undefined_object,
                    "constraint \"" + name + "\" of relation \"" + table.name + "\" does not exist");
    }

    /// Removes an index; where it was the primary key, the rows get numbers for keys.
    void remove_index(std::size_t at) {
        schema::table_descriptor before = *now(), after = before;
        after.indexes.erase(after.indexes.begin() + static_cast<std::ptrdiff_t>(at));
        if (before.indexes[at].primary) {
            rewrite(session_, before, after, reading(before));
        } else {
            erase_all(session_, before.indexes[at].id);
            session_.edit().put(std::move(after));
        }
    }

    /// Foreign keys of other tables that need this index; dropped with CASCADE, else in the way.
    void release_references(schema::table_descriptor const& table, schema::index_descriptor const& index,
                            std::string const& what, bool cascade) {
        if (!cascade) return require_no_reference(session_, table, index, what);
        auto referring = table.referenced_by;
        for (schema::object_id id : referring) {
            auto child = session_.edit().now().table(id);
            if (!child) continue;
            auto keys = child->foreign_keys;
            for (auto const& key : keys) {
                if (!is_behind(index, table, key)) continue;
                session_.note(severity::notice, sqlstate{"00000"},
                              "drop cascades to constraint " + key.name + " on table " + child->name);
                remove_foreign_key(session_, id, key.name);
            }
        }
    }

    void drop_constraint(std::string const& name, bool cascade, bool missing_ok) {
        schema::table_descriptor table = *now();
        auto named = [&](auto const& one) { return one.name == name; };
        if (auto check = std::find_if(table.checks.begin(), table.checks.end(), named); check != table.checks.end()) {
            bool const is_inherited = schema::is_inheritable(*check);
            table.checks.erase(check);
            session_.edit().put(std::move(table));
            if (is_inherited) drop_inherited_checks(name);
            return;
        }
        if (std::any_of(table.foreign_keys.begin(), table.foreign_keys.end(), named)) {
            return remove_foreign_key(session_, id_, name);
        }
        for (std::size_t i = 0; i < table.indexes.size(); ++i) {
            if (!table.indexes[i].constraint || table.indexes[i].name != name) continue;
            release_references(table, table.indexes[i], "constraint " + name + " on table " + table.name, cascade);
            return remove_index(i);
        }
        if (!missing_ok) throw_no_constraint(table, name);
        session_.note(severity::notice, sqlstate{"00000"},
                      "constraint \"" + name + "\" of relation \"" + table.name + "\" does not exist, skipping");
    }

    /// What a child has from this table alone goes with it. Under ONLY it becomes the child's own.
    void drop_inherited_checks(std::string const& name) {
        for (schema::object_id const id : lock_children(session_, id_)) {
            schema::table_descriptor child = *session_.edit().now().table(id);
            auto const check = std::ranges::find(child.checks, name, &schema::check_descriptor::name);
            if (check == child.checks.end()) continue;  // went with that of another parent
            if (only_) {
                check->is_local = true;
                session_.edit().put(std::move(child));
            } else if (!check->is_local && schema::parents_with_check(session_.edit().now(), child, name) == 0) {
                table_alteration(session_, text_, id).drop_constraint(name, false, false);
            }
        }
    }

    /// Likewise.
    void drop_inherited_columns(std::string const& name, bool cascade) {
        for (schema::object_id const id : lock_children(session_, id_)) {
            schema::table_descriptor child = *session_.edit().now().table(id);
            if (child.find_column(name) < 0) continue;
            bool& is_local = child.columns[static_cast<std::size_t>(child.find_column(name))].is_local;
            if (only_) {
                is_local = true;
                session_.edit().put(std::move(child));
            } else if (!is_local && schema::parents_with_column(session_.edit().now(), child, name) == 0) {
                session_.finish_edit();
                table_alteration(session_, text_, id).drop_column(name, cascade, false);
            }
            adopt_orphans(session_, id);  // the parent's checks on the column are gone
        }
    }

    /// Drops the views, triggers, generated columns, indexes and constraints that use the column.
    void drop_dependents_of_column(std::string const& name, bool cascade) {
        std::int16_t const ordinal = column_named(*now(), name);
        require_movable_fields(session_, schema::row_type_id(id_));
        auto uses = [&](std::vector<std::int16_t> const& columns) {
            return std::find(columns.begin(), columns.end(), ordinal) != columns.end();
        };
        std::string const what = dropping(session_).description({object_kind::column, id_, name});
        drop_views_using(ordinal, what, cascade);
        drop_triggers_on_column(session_, id_, name, cascade);
        drop_columns_computed_from(name, what, cascade);
        // Everything of the table's own that has the column in it goes with it.
        for (std::size_t i = now()->indexes.size(); i-- > 0;) {
            auto table = now();
            if (!uses(columns_used(*table, table->indexes[i]))) continue;
            release_references(*table, table->indexes[i], what, cascade);
            remove_index(i);
        }
        std::vector<std::string> keys;
        auto const before = now();
        for (auto const& key : before->foreign_keys) {
            if (uses(key.columns)) keys.push_back(key.name);
        }
        for (auto const& key : keys) remove_foreign_key(session_, id_, key);

        schema::table_descriptor table = *now();
        std::erase_if(table.checks, [&](auto const& check) {
            auto columns = referenced_columns(parse_expression(check.expression).root);
            return std::find(columns.begin(), columns.end(), name) != columns.end();
        });
        std::erase_if(table.statistics, [&](auto const& object) { return uses(object.columns); });
        session_.edit().put(std::move(table));
    }

    void drop_column(std::string const& name, bool cascade, bool missing_ok) {
        if (missing_ok && now()->find_column(name) < 0) {
            session_.note(severity::notice, sqlstate{"00000"},
                          "column \"" + name + "\" of relation \"" + now()->name + "\" does not exist, skipping");
            return;
        }
        drop_dependents_of_column(name, cascade);
        std::int16_t const ordinal = column_named(*now(), name);
        forget_column_in_views(session_, *now(), ordinal);
        schema::table_descriptor table = *now();
        auto& column = table.columns[static_cast<std::size_t>(ordinal)];
        std::vector<schema::object_id> owned;
        for (auto const& [id, sequence] : session_.edit().now().sequences()) {
            if (sequence->owner_table == id_ && sequence->owner_column == ordinal) owned.push_back(id);
        }
        std::erase(table.reservable, ordinal);
        column.dropped = true;
        column.not_null = false;
        column.generated = schema::generation::none;
        column.default_expression.clear();
        column.missing.reset();
        column.sequence = 0;
        column.comment.clear();
        column.name = "........pg.dropped." + std::to_string(ordinal + 1) + "........";
        session_.edit().put(std::move(table));
        drop_inherited_columns(name, cascade);
        drop_sequences(owned, cascade);
    }

    /// Sequences that went with a column, unless other columns count with them.
    void drop_sequences(std::vector<schema::object_id> const& sequences, bool cascade) {
        for (schema::object_id id : sequences) {
            dropping plan(session_);
            plan.target({object_kind::sequence, id, {}});
            plan.execute(cascade);
        }
    }

    void drop_columns_computed_from(std::string const& name, std::string const& what, bool cascade) {
        auto const table = now();
        for (auto const& column : table->columns) {
            if (column.dropped || column.generated != schema::generation::always_stored || column.name == name)
                continue;
            auto const sources = referenced_columns(parse_expression(column.default_expression).root);
            if (std::find(sources.begin(), sources.end(), name) == sources.end()) continue;
            std::string const computed = "column " + column.name + " of table " + table->name;
            if (!cascade) {
                throw error(errc::dependent_objects_still_exist,
                            "cannot drop " + what + " because other objects depend on it")
                    .with_detail(computed + " depends on " + what)
                    .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
            }
            session_.note(severity::notice, sqlstate{"00000"}, "drop cascades to " + computed);
            drop_column(column.name, true, false);
        }
    }

    void drop_views_using(std::int16_t ordinal, std::string const& what, bool cascade) {
        bind_context context = session_.binding();
        context.names.role = 0;  // whoever asks, views may read what they read
        context.is_definition = true;
        auto const reads_it = [&](relation_use const& use) {
            return use.relation == id_ && std::ranges::find(use.read, ordinal) != use.read.end();
        };
        std::vector<schema::object_id> broken;
        for (schema::object_id id : views_over(session_.edit().now(), id_)) {
            parsed_script const script = parse(session_.edit().now().view(id)->query);
            ast const query = script.statements().front().node;
            bool is_used = false;
            try {
                is_used = std::ranges::any_of(sql::bind(query, script.text(), context).uses, reads_it);
            } catch (error const&) {  // of an older version, by names that this search path does not find
                auto const columns = referenced_columns(query);
                is_used =
                    std::ranges::find(columns, now()->columns[static_cast<std::size_t>(ordinal)].name) != columns.end();
            }
            if (is_used) broken.push_back(id);
        }
        if (broken.empty()) return;
        if (!cascade) {
            std::string detail;
            for (schema::object_id id : broken) {
                detail += (detail.empty() ? "" : "\n") +
                          ("view " + session_.edit().now().view(id)->name + " depends on " + what);
            }
            throw error(errc::dependent_objects_still_exist,
                        "cannot drop " + what + " because other objects depend on it")
                .with_detail(detail)
                .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        dropping plan(session_);
        plan.be_quiet();
        for (schema::object_id id : broken) {
            session_.note(severity::notice, sqlstate{"00000"},
                          "drop cascades to view " + session_.edit().now().view(id)->name);
            plan.target({object_kind::view, id, {}});
        }
        plan.execute(true);
    }

    /// Changes all types in one rewrite, in which every USING clause reads the row as it was before the statement.
    void change_types(std::vector<ast> const& commands) {
        schema::table_descriptor const before = *now();
        schema::table_descriptor after = before;
        std::map<std::size_t, std::string> values;
        for (ast command : commands) {
            std::string const name(command.text("name"));
            auto const ordinal = static_cast<std::size_t>(column_named(before, name));
            if (!has_same_type(before.columns[ordinal], after.columns[ordinal]))
                throw error(errc::feature_not_supported, "cannot alter type of column \"" + name + "\" twice");
            if (auto value = change_type(before, after, ordinal, command["def"])) values[ordinal] = "(" + *value + ")";
            else values.erase(ordinal);
        }
        if (values.empty()) {
            session_.edit().put(std::move(after));
            return session_.finish_edit();
        }
        require_comparable_references(session_, after);
        rewrite(session_, before, after,
                reading(before, [&](std::size_t i) { return values.contains(i) ? values.at(i) : std::string(); }));
        auto const rewritten = session_.catalog().table(id_);
        require_referable(*rewritten);
        for (auto const& check : rewritten->checks) {
            if (check.validated) verify_check(session_, *rewritten, check);
        }
        for (auto const& entry : values) verify_keys_over(session_, *rewritten, entry.first);
    }

    /// Changes one column of `after`. Returns the expression of its new value, or nothing if the stored bytes can stay.
    std::optional<std::string> change_type(schema::table_descriptor const& before, schema::table_descriptor& after,
                                           std::size_t ordinal, ast definition) {
        std::string const& name = before.columns[ordinal].name;
        name_space const names = session_.names();
        sql_type from = before.columns[ordinal].type, to = type_of(definition["typeName"], text_, &names);
        refuse_triggers_on_column(before, name);
        bool has_using = static_cast<bool>(definition["raw_default"]);
        for (schema::object_id id : views_over(session_.edit().now(), id_)) {
            auto columns = referenced_columns(parse(session_.edit().now().view(id)->query).statements().front().node);
            if (std::find(columns.begin(), columns.end(), name) == columns.end()) continue;
            throw error(errc::feature_not_supported, "cannot alter type of a column used by a view or rule")
                .with_detail("rule _RETURN on view " + session_.edit().now().view(id)->name + " depends on column \"" +
                             name + "\"");
        }
        auto converts = [&](type_id given) {
            if (is_catalog_type(to.id) && given == to.id) return has_using || from == to;
            return given == type_id::unknown || given == to.id || castable(given, to.id) >= cast_context::assignment;
        };
        schema::column_descriptor& column = after.columns[ordinal];
        bool const is_generated = column.generated == schema::generation::always_stored;
        if (has_using && is_generated) {
            throw error(errc::invalid_column_definition, "cannot specify USING when altering type of generated column")
                .with_detail("Column \"" + name + "\" is a generated column.");
        }
        if (!has_using && !converts(from.id)) {
            throw error(errc::datatype_mismatch,
                        "column \"" + name + "\" cannot be cast automatically to type " + format_type(names, to))
                .with_hint("You might need to specify \"USING " + quote_name(name) + "::" + format_type(names, to) +
                           "\".");
        }
        std::string value = has_using ? expression_text("using", definition["raw_default"]) : quote_name(name);
        if (has_using) {
            refuse_subqueries(definition["raw_default"], text_, "transform expression");
            if (!converts(type_of_expression(value))) {
                throw error(errc::datatype_mismatch, "result of USING clause for column \"" + name +
                                                         "\" cannot be cast automatically to type " +
                                                         format_type(names, to))
                    .with_hint("You might need to add an explicit cast.");
            }
        }
        for (auto const& other : before.columns) {
            if (other.dropped || other.generated != schema::generation::always_stored || other.name == name) continue;
            auto const used = referenced_columns(parse_expression(other.default_expression).root);
            if (std::find(used.begin(), used.end(), name) == used.end()) continue;
            throw error(errc::feature_not_supported, "cannot alter type of a column used by a generated column")
                .with_detail("Column \"" + name + "\" is used by generated column \"" + other.name + "\".");
        }
        bool const is_identity = column.generated != schema::generation::none && !is_generated;
        if (is_identity && from.id != to.id) {
            schema::sequence_descriptor sequence = *session_.edit().now().sequence(column.sequence);
            change_sequence_type(sequence, to.id, "identity column");
            session_.edit().put(std::move(sequence));
        }
        column.type = to;
        column.missing.reset();
        auto const domain = domain_of(definition["typeName"], names);
        bool const has_new_rules = domain && domain->id != column.domain;
        column.domain = domain ? domain->id : 0;
        column.collation = column_collation(session_, definition["collClause"], column.type.id, column.domain, text_);
        require_type_usage(session_, column.type, column.domain);
        require_storable(session_, column, schema::row_type_id(id_));
        require_movable_fields(session_, schema::row_type_id(id_));
        copy_domain(session_.edit().now(), after, ordinal);
        auto is_text = [](type_id id) { return id == type_id::text || id == type_id::varchar; };
        bool same_bytes = !has_using && !has_new_rules && is_text(from.id) && is_text(to.id) &&
                          (to.modifier < 0 || (from.modifier >= 0 && to.modifier >= from.modifier));
        if (same_bytes && column.collation.id == before.columns[ordinal].collation.id) {
            column.missing = before.columns[ordinal].missing;
            return std::nullopt;
        }
        if (!column.default_expression.empty() && column.sequence == 0) {
            std::string& expression = column.default_expression;
            type_id given = type_of_expression(expression, true);
            if (given == type_id::unknown) {  // a constant in quotes, which has meant a value of the old type
                given = from.id;
                // Only a name with its schema makes the default depend on the type.
                auto const old_type =
                    is_catalog_type(from.id)
                        ? schema::describe_type(session_.edit().now(), static_cast<schema::object_id>(from.modifier))
                        : nullptr;
                std::string const type_name = old_type ? quote_name(old_type->schema_name) + "." +
                                                             quote_name(old_type->labels.name) +
                                                             (is_array(from.id) ? "[]" : "")
                                                       : format_type(names, {from.id, -1});
                if (from.id != to.id && !is_generated) expression += "::" + type_name;
            }
            if (!converts(given)) {
                throw error(errc::datatype_mismatch,
                            std::string(is_generated ? "generation expression" : "default") + " for column \"" + name +
                                "\" cannot be cast automatically to type " + format_type(names, to));
            }
        }
        return value;
    }

    /// An index with a COLLATE of its own may compare otherwise than its changed column.
    void require_referable(schema::table_descriptor const& table) const {
        for (schema::object_id const id : table.referenced_by) {
            auto const child = session_.catalog().table(id);
            if (!child) continue;
            for (auto const& key : child->foreign_keys) {
                if (key.referenced_table != table.id || schema::target_index(table, key)) continue;
                throw error(
                    errc::feature_not_supported,
                    "foreign key \"" + key.name + "\" needs a unique index in the collation of its referenced columns");
            }
        }
    }

    /// The type of an expression over the table; unknown for a constant in quotes.
    type_id type_of_expression(std::string const& expression, bool is_definition = false) {
        bind_context context = session_.binding();
        context.is_definition = is_definition;
        context.keep_unknown = true;
        parsed_script script = parse("SELECT (" + expression + ") FROM ONLY " + written());
        return sql::bind(script.statements().front().node, {}, context).columns.front().type.id;
    }

    // ---- identity and generated columns ----

    void add_identity(std::string const& name, ast constraint) {
        schema::table_descriptor table = *now();
        auto ordinal = column_named(table, name);
        auto const& column = table.columns[static_cast<std::size_t>(ordinal)];
        if (!column.not_null) {
            throw error(errc::object_not_in_prerequisite_state,
                        "column \"" + name + "\" of relation \"" + table.name +
                            "\" must be declared NOT NULL before identity can be added");
        }
        if (column.generated != schema::generation::none || !column.default_expression.empty()) {
            throw error(errc::object_not_in_prerequisite_state,
                        "column \"" + name + "\" of relation \"" + table.name + "\" already has a default value");
        }
        table_builder builder(session_, text_, std::move(table), false);
        builder.make_identity(ordinal, constraint);
        builder.finish();
    }

    void set_identity(std::string const& name, ast_list options) {
        schema::table_descriptor table = *now();
        auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
        if (column.sequence == 0 || column.generated == schema::generation::none) throw_not_identity(table, name);
        schema::sequence_descriptor sequence = *session_.edit().now().sequence(column.sequence);
        change_sequence(session_, sequence, options, text_);
        for (ast option : options) {
            if (option.text("defname") != "generated") continue;
            constexpr std::int64_t by_default = 'd';
            column.generated = option["arg"].number("ival") == by_default ? schema::generation::by_default_as_identity
                                                                          : schema::generation::always_as_identity;
        }
        session_.edit().put(std::move(sequence));
        session_.edit().put(std::move(table));
    }

    void drop_identity(std::string const& name, bool missing_ok) {
        schema::table_descriptor table = *now();
        auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
        bool is_identity = column.generated == schema::generation::always_as_identity ||
                           column.generated == schema::generation::by_default_as_identity;
        if (!is_identity) {
            if (!missing_ok) throw_not_identity(table, name);
            session_.note(
                severity::notice, sqlstate{"00000"},
                "column \"" + name + "\" of relation \"" + table.name + "\" is not an identity column, skipping");
            return;
        }
        schema::object_id const sequence = std::exchange(column.sequence, 0);
        column.generated = schema::generation::none;
        column.default_expression.clear();
        session_.edit().put(std::move(table));
        drop_sequences({sequence}, false);
    }

    [[noreturn]] static void throw_not_identity(schema::table_descriptor const& table, std::string const& name) {
        throw error(errc::object_not_in_prerequisite_state,
                    "column \"" + name + "\" of relation \"" + table.name + "\" is not an identity column");
    }

    void drop_expression(std::string const& name, bool missing_ok) {
        schema::table_descriptor table = *now();
        auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
        if (column.generated != schema::generation::always_stored) {
            if (missing_ok) return;
            throw error(errc::object_not_in_prerequisite_state,
                        "column \"" + name + "\" of relation \"" + table.name + "\" is not a stored generated column");
        }
        column.generated = schema::generation::none;
        column.default_expression.clear();
        copy_domain(session_.edit().now(), table, static_cast<std::size_t>(table.find_column(name)));
        session_.edit().put(std::move(table));
    }

    // ---- the engine ----

    void set_access_method(std::string const& name) {
        schema::engine to = table_engine_named(name);
        schema::table_descriptor table = *now();
        if (table.method == to) return;
        note_engine(session_, to);
        table.method = to;
        session_.edit().put(table);
        if (is_moved_online(session_, id_, id_))
            return ask_for_engine(session_, id_, to);  // `move_before_locking` has done it
        work_report report(session_, maintenance_work::kind::move, table.id);
        write_again(session_, id_, report.progress());
    }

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
void move_before_locking(session_context& session, ast node, schema::table_descriptor const& table) {
    bool found = false;
    for (ast command : node.list("cmds")) {
        if (command.text("subtype") != "AT_SetAccessMethod") continue;
        if (std::exchange(found, true))
            throw error(errc::feature_not_supported, "cannot have multiple SET ACCESS METHOD subcommands");
        schema::engine to = table_engine_named(command.text("name"));
        if (!is_moved_online(session, table.id, table.id)) continue;
        work_report report(session, maintenance_work::kind::move, table.id);
        mvcc::try_move_object(*session.shared.shard, table.id, to, report.progress());
    }
}

/// ALTER INDEX … SET ACCESS METHOD, which PostgreSQL does not have: the entries go to another engine as they are, as the rows of
/// a table do. A primary key is the table itself. Entries of a hash index have other keys than those of the others.
void set_index_access_method(session_context& session, schema::relation_reference found, std::string const& name) {
    schema::engine const to = index_engine_named(name);
    auto const index_of = [&](schema::table_descriptor const& table) {
        return static_cast<std::size_t>(std::ranges::find(table.indexes, found.id, &schema::index_descriptor::id) -
                                        table.indexes.begin());
    };
    auto const before = session.catalog().table(found.table);
    schema::index_descriptor const& index = before->indexes[index_of(*before)];
    if (index.primary) {
        throw error(errc::wrong_object_type, "index \"" + index.name + "\" is kept with its table")
            .with_detail("It is the primary key of table \"" + before->name + "\".")
            .with_hint("Use ALTER TABLE ... SET ACCESS METHOD.");
    }
    if (index.method == to) return;
    if (index.method == schema::engine::hash || to == schema::engine::hash) {
        throw error(errc::feature_not_supported, "index \"" + index.name + "\" cannot be moved from access method \"" +
                                                     std::string(codec::engine_name(index.method)) + "\" to \"" + name +
                                                     "\"")
            .with_hint("Drop the index and create it again.");
    }
    note_engine(session, to);
    work_report report(session, maintenance_work::kind::move, before->id, index.id);
    bool const moved = is_moved_online(session, found.table, index.id);
    if (moved) mvcc::try_move_object(*session.shared.shard, index.id, to, report.progress());
    auto const now = session.edit().now().table(found.table);
    std::size_t const at = now ? index_of(*now) : 0;
    if (!now || at == now->indexes.size()) {  // dropped while it moved
        throw error(errc::undefined_object, "index \"" + index.name + "\" does not exist");
    }
    session.lock_for_definition(found.table);
    schema::table_descriptor table = *now;
    table.indexes[at].method = to;
    session.edit().put(std::move(table));
    if (moved) ask_for_engine(session, index.id, to);
    else write_again(session, index.id, report.progress());
}

void set_view_options(session_context& session, schema::object_id id, ast_list options, bool sets) {
    schema::view_descriptor view = *session.edit().now().view(id);
    check_view_options(options);
    for (ast option : options) {
        if (option.text("defname") == "security_invoker") view.security_invoker = sets && option_flag(option);
        if (option.text("defname") == "security_barrier") view.security_barrier = sets && option_flag(option);
    }
    session.edit().put(std::move(view));
}

std::string_view plural_of(schema::relation_type type) {
    switch (type) {
        case schema::relation_type::table: return "tables";
        case schema::relation_type::view: return "views";
        case schema::relation_type::sequence: return "sequences";
        case schema::relation_type::index: return "indexes";
    }
    return {};
}

}  // namespace

void remove_column(session_context& session, schema::object_id table, std::string const& name) {
    auto const before = session.edit().now().table(table);
    if (!before || before->find_column(name) < 0) return;  // went with something else
    session.lock_for_definition(table);
    table_alteration(session, {}, table).remove(name);
}

std::string alter_table(session_context& session, ast node, std::string_view text) {
    std::string tag = "ALTER " + std::string(object_word(node.text("objtype")));
    auto name = name_of(node["relation"]);
    auto found = find(session, name);
    if (!found && node.flag("missing_ok")) {
        session.note(severity::notice, sqlstate{"00000"}, "relation \"" + name.text() + "\" does not exist, skipping");
        return tag;
    }
    if (found) require_relation_owner(session, *found);
    if (found && found->type != schema::relation_type::table) {
        bool const is_index = found->type == schema::relation_type::index && node.text("objtype") == "OBJECT_INDEX";
        bool is_done = true;
        for (ast command : node.list("cmds")) {
            std::string_view what = command.text("subtype");
            if (what == "AT_SetAccessMethod" && is_index) {
                set_index_access_method(session, *found, std::string(command.text("name")));
                continue;
            }
            if (what == "AT_SetAccessMethod") {
                throw error(errc::wrong_object_type,
                            "ALTER action SET ACCESS METHOD cannot be performed on relation \"" + name.name + "\"")
                    .with_detail("This operation is not supported for " + std::string(plural_of(found->type)) + ".");
            }
            if (what == "AT_ChangeOwner" && found->type != schema::relation_type::index) {
                change_owner(session, found->id, command["newowner"]);
                continue;
            }
            if (what == "AT_ChangeOwner") {
                role_of(session, command["newowner"]);
                session.note(severity::warning, errc::wrong_object_type,
                             "cannot change owner of index \"" + name.name + "\"", {},
                             "Change the ownership of the index's table, instead.");
            }
            if (is_index && (what == "AT_SetRelOptions" || what == "AT_ResetRelOptions"))
                alter_index_options(session, found->table, found->id, command["def"].list("items"),
                                    what == "AT_SetRelOptions");
            if (found->type == schema::relation_type::view && what != "AT_ChangeOwner")
                set_view_options(session, found->id, command["def"].list("items"), what == "AT_SetRelOptions");
            if (what == "AT_ChangeOwner" || what == "AT_SetRelOptions" || what == "AT_ResetRelOptions") continue;
            if (node.text("objtype") == "OBJECT_TABLE") {
                is_done = false;
                break;
            }
            throw error(errc::feature_not_supported, "this form of " + tag + " is not supported");
        }
        if (is_done) return tag;
    }
    auto const moved = table_named(session, name, text)->id;
    move_before_locking(session, node, *session.catalog().table(moved));
    session.edit();
    if (!session.catalog().table(moved)) forget_engine(session, moved);
    auto table = table_named(session, name, text);  // others may have dropped it meanwhile, and made another
    session.lock_for_definition(table->id);
    table_alteration(session, text, table->id, !node["relation"].flag("inh")).run(node.list("cmds"));
    return tag;
}

}  // namespace phantomdb::sql::ddl
