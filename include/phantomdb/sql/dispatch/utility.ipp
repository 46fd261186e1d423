#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/stored_settings.hpp>
#include <phantomdb/sql/define/text_search.hpp>
#include <phantomdb/sql/dispatch/statement_table.hpp>
#include <phantomdb/sql/dispatch/utility.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/invoke.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/exported_snapshots.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/sql/session/reader_barriers.hpp>
#include <phantomdb/value/interval_text.hpp>

#include <algorithm>

namespace phantomdb::sql {

void send_text_rows(result_sink& sink, std::vector<std::string> const& names,
                    std::vector<std::vector<std::string>> const& rows, type_id type) {
    std::vector<result_column> columns;
    for (auto const& name : names) columns.push_back({name, {type, -1}, 0, 0});
    sink.begin_rows(columns);
    std::vector<std::vector<datum>> cells(names.size());
    std::vector<std::uint8_t> no_nulls(rows.size(), 0);
    row_block block;
    block.rows = rows.size();
    for (std::size_t c = 0; c < names.size(); ++c) {
        for (auto const& row : rows) cells[c].emplace_back(std::string_view{row[c]});
        block.columns.push_back(cells[c].data());
        block.nulls.push_back(no_nulls.data());
    }
    if (!rows.empty()) sink.rows(block);
}

namespace {

// ---- SET, SHOW, RESET ----

std::string setting_text(ast argument, std::string_view text) {
    if (argument.is("A_Const")) {
        if (argument.has("sval")) return std::string(argument["sval"].text("sval"));
        if (argument.has("fval")) return std::string(argument["fval"].text("fval"));
        if (argument.has("boolval")) return argument["boolval"].flag("boolval") ? "true" : "false";
        return std::to_string(integer_constant(argument, text));
    }
    if (argument.is("TypeCast")) {  // SET TIME ZONE INTERVAL '1' HOUR
        sql_type const type = type_of(argument["typeName"], text);
        return "INTERVAL '" + to_text(parse_interval(setting_text(argument["arg"], text), type.modifier)) + "'";
    }
    if (argument.is("ColumnRef")) return std::string(argument.names("fields").back());
    return std::string(argument.text("sval"));
}

/// The values of SET, several of them as a list.
std::string setting_list(ast node, std::string_view name, std::string_view text) {
    std::string value;
    bool const is_list =
        name == "search_path" || name == "datestyle" || name == "DateStyle" || name == "temp_tablespaces";
    if (node.list("args").size() > 1 && !is_list && name.find('.') == std::string_view::npos) {
        throw error(errc::invalid_parameter_value, "SET " + std::string(name) + " takes only one argument");
    }
    for (ast argument : node.list("args")) {
        std::string one = setting_text(argument, text);
        if (name == "search_path") one = quote_name(one);
        value += (value.empty() ? "" : ", ") + one;
    }
    return value;
}

void warn_if_vain(session_context& session, std::string_view name, std::string_view value) {
    auto const* const definition = find_setting(name);
    if (!definition || !definition->is_vain(value)) return;
    session.note(severity::warning, errc::feature_not_supported,
                 "parameter \"" + std::string(definition->name) + "\" has no effect");
}

}  // namespace

void change_setting(session_core& session, std::string_view name, std::string_view value,
                    session_settings::scope where) {
    if (set_transaction_mode(session, name, value)) return;
    if (name == "role" || name == "session_authorization") return session.set_role(name, value, where);
    if (name == "default_text_search_config")
        return session.settings.set(name, ddl::qualified_configuration(session, value), where);
    session.settings.set(name, value, where);
    warn_if_vain(session, name, session.settings.raw(name));
}

std::string setting_value(ast set, std::string_view text) { return setting_list(set, set.text("name"), text); }

std::string run_alter_system(session_core& session, ast node, std::string_view text) {
    if (session.current.block == block_state::block) {
        throw error(errc::active_sql_transaction, "ALTER SYSTEM cannot run inside a transaction block");
    }
    ast said = node["setstmt"];
    std::string_view kind = said.text("kind");
    std::string name(said.text("name"));
    if (!session.is_superuser()) {
        throw error(errc::insufficient_privilege, kind == "VAR_RESET_ALL"
                                                      ? "permission denied to perform ALTER SYSTEM RESET ALL"
                                                      : "permission denied to set parameter \"" + name + "\"");
    }
    auto& configuration = session.shared.configuration;
    if (kind == "VAR_RESET_ALL") {
        configuration.alter_system_reset_all();
    } else if (kind == "VAR_SET_VALUE") {
        std::string const value = setting_list(said, name, text);
        configuration.alter_system(name, value);
        auto const* const definition = find_setting(name);
        warn_if_vain(session, name, canonical_setting(*definition, value, std::string(definition->initial)));
    } else {
        configuration.alter_system(name, std::nullopt);
    }
    return "ALTER SYSTEM";
}

namespace {

// ---- PREPARE, EXECUTE ----

prepared_statement const& prepared_named(session_core& session, std::string_view name) {
    auto found = session.client.prepared.find(name);
    if (found == session.client.prepared.end()) {
        throw error(errc::invalid_sql_statement_name,
                    "prepared statement \"" + std::string(name) + "\" does not exist");
    }
    return *found->second;
}

/// The values of EXECUTE's arguments, each computed as a query of its own and cast to the parameter's type.
std::vector<value> execute_arguments(session_core& session, prepared_statement const& outer, ast node,
                                     prepared_statement const& wanted) {
    auto query = compile(session, wanted);
    auto const& types = query->bound.parameters;
    require_arguments(node, types.size());
    std::vector<value> values;
    if (types.empty()) return values;
    for (ast parameter : node.list("params")) ddl::refuse_subqueries(parameter, outer.text(), "EXECUTE parameter");
    std::string_view text = outer.text();
    std::string_view inside = parenthesized(text, after_word(text, outer.parsed->begin, "execute"));
    std::size_t at = static_cast<std::size_t>(inside.data() - text.data());
    name_space const names = session.names();
    for (sql_type type : types) {
        std::string_view one = clause_text(text, at);
        at = static_cast<std::size_t>(one.data() - text.data()) + one.size() + 1;
        value made(type);
        session.query("SELECT CAST((" + std::string(one) + ") AS " + format_type(names, type) + ")",
                      [&](std::span<nullable_datum const> row) {
                          if (!row[0].null) made = value(type, row[0].value);
                      });
        values.push_back(std::move(made));
    }
    return values;
}

}  // namespace

// ---- the handlers ----

std::string run_set(session_core& session, ast node, std::string_view text) {
    std::string_view kind = node.text("kind");
    std::string name(node.text("name"));
    bool local = node.flag("is_local");
    bool const in_block = session.in_block();
    if (local && !in_block) {
        session.note(severity::warning, errc::no_active_sql_transaction,
                     "SET LOCAL can only be used in transaction blocks");
    }
    auto scope = local ? session_settings::scope::transaction : session_settings::scope::session;
    if (kind == "VAR_RESET_ALL") {
        session.settings.reset_all();
        return "RESET";
    }
    if (kind == "VAR_SET_MULTI") {
        if (name == "SESSION CHARACTERISTICS") {
            for (ast option : node.list("args")) {
                std::string_view what = option.text("defname");
                session.settings.set("default_" + std::string(what), what == "transaction_isolation"
                                                                         ? setting_text(option["arg"], text)
                                                                     : integer_constant(option["arg"], text) ? "on"
                                                                                                             : "off");
            }
            return "SET";
        }
        if (!in_block) {
            session.note(severity::warning, errc::no_active_sql_transaction,
                         "SET TRANSACTION can only be used in transaction blocks");
        }
        if (name == "TRANSACTION SNAPSHOT") import_snapshot(session, setting_text(node.list("args").front(), text));
        else apply_transaction_modes(session, node.list("args"), text);
        return "SET";
    }
    if (name == "session_authorization" || name == "role") {
        session.set_role(name, kind == "VAR_SET_VALUE" ? setting_text(node.list("args").front(), text) : "", scope);
        return kind == "VAR_RESET" ? "RESET" : "SET";
    }
    if (kind == "VAR_RESET" || kind == "VAR_SET_DEFAULT") {
        std::string_view const tag = kind == "VAR_RESET" ? "RESET" : "SET";
        auto const* const definition = find_setting(name);
        if (definition && set_transaction_mode(session, name, definition->initial)) return std::string(tag);
        if (local) session.settings.set(name, session.settings.describe(name).reset, scope);
        else session.settings.reset(name);
        return std::string(tag);
    }
    if (kind == "VAR_SET_CURRENT") return "SET";
    std::string const value = setting_list(node, name, text);
    change_setting(session, name, value, scope);
    return "SET";
}

std::string run_show(session_core& session, ast node, result_sink& sink) {
    std::string name(node.text("name"));
    if (name == "all") {
        std::vector<std::vector<std::string>> rows;
        for (auto const& definition : setting_definitions()) {
            if (definition.name == "role" || definition.name == "session_authorization") continue;
            if (is_restricted_setting(definition.name) && !reads_all_settings(session.catalog(), session.role))
                continue;
            rows.push_back({std::string(definition.name), shown_setting(session, definition.name),
                            std::string(definition.description)});
        }
        send_text_rows(sink, {"name", "setting", "description"}, rows);
        return "SHOW";
    }
    std::string shown = name;
    for (auto const& definition : setting_definitions()) {
        std::string lower(definition.name);
        for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
        if (lower == name) shown = definition.name;
    }
    send_text_rows(sink, {shown}, {{shown_setting(session, name)}});
    return "SHOW";
}

std::string run_prepare(session_core& session, prepared_statement const& outer) {
    ast node = outer.node();
    std::string name(node.text("name"));
    if (session.client.prepared.contains(name)) {
        throw error(errc::duplicate_prepared_statement, "prepared statement \"" + name + "\" already exists");
    }
    auto made = std::make_shared<prepared_statement>(*inner_statement(outer, node["query"]));
    name_space const names = session.names();
    for (ast type : node.list("argtypes")) {
        if (auto const domain = domain_of(type, names)) {
            throw error(errc::feature_not_supported, "parameters of a domain are not supported")
                .with_hint("Name its base type, and cast: $1::" + domain->labels.name + ".");
        }
        made->given_types.push_back(type_of(type, outer.text(), &names));
    }
    made->infer_parameters = true;
    if (!is_query(made->node())) throw error(errc::syntax_error, "only queries can be prepared");
    made->promise(*compile(session, *made));
    made->is_from_sql = true;
    made->named_at = session.running.time;
    session.client.prepared.emplace(name, std::move(made));
    return "PREPARE";
}

std::string run_execute(session_core& session, prepared_statement const& outer, result_sink& sink) {
    auto wanted = session.client.prepared.find(outer.node().text("name"));
    prepared_named(session, outer.node().text("name"));
    auto keep = wanted->second;
    std::vector<value> values = execute_arguments(session, outer, outer.node(), *keep);
    std::vector<nullable_datum> parameters;
    for (value const& one : values) parameters.push_back(one.get());
    return run_query(session, *keep, parameters, sink);
}

std::string create_table_as_execute(session_core& session, prepared_statement const& outer) {
    ast const execute = outer.node()["query"];
    prepared_statement create = outer;
    create.inner = std::make_shared<prepared_statement>(prepared_named(session, execute.text("name")));
    if (!create.inner->node().is("SelectStmt"))
        throw error(errc::wrong_object_type, "prepared statement is not a SELECT");
    std::vector<value> const values = execute_arguments(session, outer, execute, *create.inner);
    std::vector<nullable_datum> parameters;
    for (value const& one : values) parameters.push_back(one.get());
    std::string const tag =
        run_schema_change(session, create.node(), [&] { return ddl::create_table_as(session, create, parameters); });
    return outer.node()["into"].flag("skipData") ? "SELECT 0" : tag;
}

std::string explain_for_values(session_core& session, prepared_statement const& outer,
                               std::span<nullable_datum const> parameters, result_sink& sink) {
    ast const subject = outer.node()["query"];
    if (subject.is("ExecuteStmt")) {
        prepared_statement const& named = prepared_named(session, subject.text("name"));
        std::vector<value> const values = execute_arguments(session, outer, subject, named);
        std::vector<nullable_datum> arguments;
        for (value const& one : values) arguments.push_back(one.get());
        fit_plan(session, named, compile(session, named), arguments);
        return run_explain(session, outer, arguments, sink);
    }
    if (outer.inner) fit_plan(session, *outer.inner, compile(session, *outer.inner), parameters);
    return run_explain(session, outer, parameters, sink);
}

std::string run_discard(session_core& session, ast node) {
    std::string_view target = node.text("target");
    if (target == "DISCARD_PLANS") {
        session.client.statements.clear();
        return "DISCARD PLANS";
    }
    if (target == "DISCARD_SEQUENCES") {
        session.numbers_taken = {};
        return "DISCARD SEQUENCES";
    }
    if (target == "DISCARD_TEMP") return session.temporary.discard(), "DISCARD TEMP";
    if (session.current.block == block_state::block) {
        throw error(errc::active_sql_transaction, "DISCARD ALL cannot run inside a transaction block");
    }
    session.client.portals.clear();
    session.set_role("session_authorization", "", session_settings::scope::session);
    session.settings.reset_all();
    session.client.prepared.clear();
    session.client.statements.clear();
    if (session.authorization.start_role != "none") session.set_role("role", "", session_settings::scope::session);
    session.notifications->unlisten({});
    session.temporary.discard();
    session.release_advisory_locks();
    session.debugging.debugger.reset();
    session.numbers_taken = {};
    return "DISCARD ALL";
}

std::string run_lock(session_core& session, ast node, std::string_view text) {
    if (!session.in_block()) {
        throw error(errc::no_active_sql_transaction, "LOCK TABLE can only be used in transaction blocks");
    }
    constexpr std::int64_t row_exclusive = 3;
    for (ast relation : node.list("relations")) {
        bool const is_strong = node.number("mode") > row_exclusive;
        auto const table = ddl::table_named(session, ddl::name_of(relation), text);
        namespace rights = schema::rights;
        schema::right_set const writing = rights::update | rights::erase | rights::truncate;
        require_any_right(session.catalog(), session.role, guarded_object_of(session.catalog(), *table),
                          node.number("mode") == 1               ? rights::select
                          : node.number("mode") == row_exclusive ? writing | rights::insert
                                                                 : writing);
        constexpr std::int64_t access_exclusive = 8;
        auto const block_readers = [&](schema::object_id id) {
            if (node.number("mode") == access_exclusive) session.shared.barriers->raise(session, id);
        };
        auto const refuse_waiting = [&](schema::table_descriptor const& wanted) {
            if (node.flag("nowait") && !session.context().lock_at_once(wanted.id, is_strong))
                throw error(errc::lock_not_available, "could not obtain lock on relation \"" + wanted.name + "\"");
        };
        auto const lock = is_strong ? &session_context::lock_for_definition : &session_context::lock_for_writing;
        refuse_waiting(*table);
        auto const locked = ddl::lock_table(session, ddl::name_of(relation), text, lock);
        block_readers(locked->id);
        if (!relation.flag("inh")) continue;
        for (auto const& descendant : schema::descendants_of(session.catalog(), *locked)) {
            refuse_waiting(*descendant);
            (session.*lock)(descendant->id);
            block_readers(descendant->id);
        }
    }
    return "LOCK TABLE";
}

/// Sets the timing of a constraint and of its copies in partitions, which can have other names.
template <class Constraint>
void set_constraint_timing(session_core& session, schema::table_descriptor const& table, Constraint const& constraint,
                           bool deferred) {
    session.context().checks->set(table.id, constraint.name, deferred);
    if (!table.is_partitioned()) return;
    for (schema::object_id const id : table.children) {
        auto const partition = session.catalog().table(id);
        auto const set_copy = [&](std::vector<Constraint> const& all, auto link, auto const& parent) {
            auto const copy = std::ranges::find(all, parent, link);
            if (copy != all.end()) set_constraint_timing(session, *partition, *copy, deferred);
        };
        if constexpr (std::is_same_v<Constraint, schema::index_descriptor>)
            set_copy(partition->indexes, &Constraint::parent_index, constraint.id);
        else if constexpr (std::is_same_v<Constraint, schema::trigger_descriptor>)
            set_copy(partition->triggers, &Constraint::parent_trigger, constraint.id);
        else set_copy(partition->foreign_keys, &Constraint::parent_key, constraint.name);
    }
}

std::string run_constraints_set(session_core& session, ast node) {
    bool deferred = node.flag("deferred");
    if (!session.in_block()) {
        session.note(severity::warning, errc::no_active_sql_transaction,
                     "SET CONSTRAINTS can only be used in transaction blocks");
    }
    if (node.list("constraints").empty()) {
        session.context().checks->set_all(deferred);
    }
    for (ast named : node.list("constraints")) {
        bool found = false;
        std::string name(named.text("relname"));
        std::string_view const place = named.text("schemaname");
        std::vector<schema::object_id> homes = session.names().search_path;
        if (!place.empty()) {
            auto const* const home = session.names().find_schema(place);
            if (home == nullptr)
                throw error(errc::invalid_schema_name, "schema \"" + std::string(place) + "\" does not exist");
            homes = {home->id};
        }
        // Only the first schema that has such a constraint counts.
        for (auto home = homes.begin(); home != homes.end() && !found; ++home) {
            for (auto const& [id, table] : session.catalog().tables()) {
                if (table->schema != *home) continue;
                auto const set = [&, owner = table.get()](auto const& key) {
                    if (key.name != name) return;
                    found = true;
                    if (!key.deferrable && deferred)
                        throw error(errc::wrong_object_type, "constraint \"" + name + "\" is not deferrable");
                    set_constraint_timing(session, *owner, key, deferred);
                };
                for (auto const& key : table->foreign_keys) set(key);
                for (auto const& trigger : table->triggers) {
                    if (trigger.constraint) set(trigger);
                }
                for (auto const& index : table->indexes) {
                    if (index.constraint) set(index);
                }
            }
        }
        if (!found) throw error(errc::undefined_object, "constraint \"" + name + "\" does not exist");
    }
    if (!deferred) {
        if (session.transaction()->is_remote()) session.await_group(true);  // for targets that others have just added
        exec::table_writer writer(session.writing());
        writer.run_undeferred();
        pl::fire_deferred(session, false);
    }
    return "SET CONSTRAINTS";
}

std::string run_deallocate(session_core& session, ast node) {
    std::string name(node.text("name"));
    if (name.empty()) {
        session.client.prepared.clear();
        return "DEALLOCATE ALL";
    }
    prepared_named(session, name);
    session.client.prepared.erase(session.client.prepared.find(name));
    return "DEALLOCATE";
}

std::string run_listen(session_core& session, ast node) {
    session.notifications->listen(node.text("conditionname"));
    return "LISTEN";
}

std::string run_unlisten(session_core& session, ast node) {
    session.notifications->unlisten(node.text("conditionname"));
    return "UNLISTEN";
}

std::string run_notify(session_core& session, ast node) {
    session.notifications->notify(node.text("conditionname"), node.text("payload"));
    return "NOTIFY";
}

std::string run_checkpoint(session_core& session, ast /*node*/) {
    if (!session.is_superuser()) {
        throw error(errc::insufficient_privilege,
                    "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
    }
    mvcc::checkpoint_all(*session.shared.shard);
    return "CHECKPOINT";
}

std::string run_alter_stored_setting(session_core& session, ast node, std::string_view text) {
    return ddl::alter_stored_settings(session, node, setting_value(node["setstmt"], text));
}

void require_arguments(ast execute, std::size_t wanted) {
    std::size_t const given = execute.list("params").size();
    if (given == wanted) return;
    throw error(errc::syntax_error,
                "wrong number of parameters for prepared statement \"" + std::string(execute.text("name")) + "\"")
        .with_detail("Expected " + std::to_string(wanted) + " parameters but got " + std::to_string(given) + ".");
}

ast parametrized_part(ast utility) {
    if (utility.is("CallStmt")) return utility;  // bound as the query of its arguments
    if (!utility.is("DeclareCursorStmt") && !utility.is("ExplainStmt") && !utility.is("CreateTableAsStmt")) return {};
    ast part = utility["query"];
    if (part.is("CreateTableAsStmt") || part.is("DeclareCursorStmt")) part = part["query"];  // of EXPLAIN
    return part && is_query(part) ? part : ast();
}

std::optional<std::vector<result_column>> utility_columns(session_core& session, prepared_statement const& prepared) {
    ast node = prepared.node();
    auto text_column = [](std::string name) { return result_column{std::move(name), {type_id::text, -1}, 0, 0}; };
    if (node.is("VariableShowStmt")) {
        if (node.text("name") == "all")
            return std::vector{text_column("name"), text_column("setting"), text_column("description")};
        return std::vector{text_column(std::string(node.text("name")))};
    }
    if (node.is("CallStmt")) return pl::call_columns(session, prepared);
    if (node.is("ExplainStmt")) return std::vector{result_column{"QUERY PLAN", {type_of_plan(node), -1}, 0, 0}};
    if (node.is("FetchStmt") && !node.flag("ismove")) {
        auto const found = session.client.portals.find(node.text("portalname"));
        if (found != session.client.portals.end() && found->second->columns)
            return *found->second->columns;  // else it may be declared until it is fetched from
    }
    if (node.is("ExecuteStmt")) {
        auto const query = compile(session, prepared_named(session, node.text("name")));
        if (query->returns_rows()) return query->bound.columns;
    }
    return std::nullopt;
}

}  // namespace phantomdb::sql
