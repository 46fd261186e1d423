/// @file Stores the bodies of the functions that indexes call, and rebuilds indexes when their functions change.
///
/// The code of an index keeps its calls, so that the planner can match them with those of a query.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/index_functions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/routine/index_calls.hpp>

#include <algorithm>
#include <cctype>
#include <tuple>

namespace phantomdb::sql::ddl {

namespace {

void add_call_sites(schema::expression_code const& code, std::set<std::string>& sites) {
    for (std::uint32_t const position : call_sites_in(code))
        sites.emplace(std::string_view(code.parts[position].constant->get().value.t));
}

std::set<std::string> call_sites_of(schema::index_descriptor const& index) {
    std::set<std::string> sites;
    add_call_sites(index.predicate_code, sites);
    for (schema::index_key const& key : index.keys) add_call_sites(key.code, sites);
    return sites;
}

/// The functions that an index may reach. Bodies are bound only when they run, so their calls are found by name.
class reachable_functions {
public:
    reachable_functions(schema::catalog const& catalog, schema::object_id database,
                        schema::table_descriptor const& table, schema::index_descriptor const& index) {
        add_paths(index.routine_settings);
        add_user_schema(catalog, table);
        for (std::string const& site : call_sites_of(index)) add(catalog, pl::call_site::read(site).routine);
        auto const is_visible = [&](auto const& object) {
            auto const home = catalog.schema(object->schema);
            return home->database == database && may_search(home->name);
        };
        for (std::size_t count = 0; std::exchange(count, ids.size()) != ids.size();) {
            check_cancelled();
            for (auto const& [id, routine] : catalog.all<schema::routine_descriptor>()) {
                if (names(routine->name) && is_visible(routine)) add(catalog, id);
            }
            for (auto const& [id, entry] : catalog.all<schema::operator_descriptor>()) {
                if (bodies_.find(entry->name) != std::string::npos && is_visible(entry))
                    add(catalog, entry->function.id);
            }
        }
    }

    /// Returns whether a body may call a function of this name, also in the text of an EXECUTE.
    bool names(std::string const& name) const {
        std::string const word = pl::in_capitals(name);
        for (std::size_t at = bodies_.find(word); at != std::string::npos; at = bodies_.find(word, at + 1)) {
            auto const previous = static_cast<unsigned char>(bodies_[at - 1]);
            std::size_t const next = bodies_.find_first_not_of("\" \t\r\n", at + word.size());
            if (std::isalnum(previous) != 0 || previous == '_' || next == std::string::npos) continue;
            std::string_view const rest = std::string_view(bodies_).substr(next);
            if (rest.starts_with('(') || rest.starts_with("/*") || rest.starts_with("--")) return true;
        }
        return false;
    }

    std::set<schema::object_id> ids;

private:
    /// Returns whether a schema is on one of the search paths, or is a word of a body.
    bool may_search(std::string const& name) const {
        if (searched_.contains(name) || name.find_first_of("\"'") != std::string::npos) return true;
        std::string const word = pl::in_capitals(name.starts_with("pg_temp_") ? "pg_temp" : name);
        auto const is_in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
        for (std::size_t at = bodies_.find(word); at != std::string::npos; at = bodies_.find(word, at + 1)) {
            if (!is_in_word(bodies_[at - 1]) && !is_in_word(bodies_[at + word.size()])) return true;
        }
        return false;
    }

    void add_path(std::string_view path) {
        for (std::string& name : split_identifiers(path)) searched_.insert(std::move(name));
    }
    void add_paths(std::vector<std::string> const& settings) {
        constexpr std::string_view prefix = "search_path=";
        for (std::string_view const setting : settings) {
            if (setting.starts_with(prefix)) add_path(setting.substr(prefix.size()));
        }
    }
    /// Adds the schema that `"$user"` stands for while the owner of the object runs a body.
    void add_user_schema(schema::catalog const& catalog, auto const& object) {
        if (auto const owner = catalog.role(owner_of(catalog, object.access, object.schema)))
            searched_.insert(owner->name);
    }

    void add(schema::catalog const& catalog, schema::object_id id) {
        auto const routine = catalog.get<schema::routine_descriptor>(id);
        if (!routine || !ids.insert(id).second) return;
        add_paths(routine->settings);
        add_path(routine->body_path);
        if (routine->security_definer) add_user_schema(catalog, *routine);
        bodies_.append(1, '\0').append(pl::in_capitals(routine->body));
        for (auto const& parameter : routine->parameters)
            bodies_.append(1, '\0').append(pl::in_capitals(parameter.default_expression));
        add(catalog, routine->aggregate.transition.routine);
        add(catalog, routine->aggregate.finish.routine);
    }

    std::string bodies_;
    std::set<std::string> searched_{"pg_catalog"};
};

/// Translates SQL functions of one expression into code.
class body_translator {
public:
    body_translator(session_core& session, portability_test is_portable)
        : session_(session), is_portable_(is_portable) {}

    /// Adds these functions and those that they call. Returns false if one of them needs a session.
    bool add_all(std::set<std::string> const& sites) {
        return std::ranges::all_of(sites, [&](std::string const& site) { return add(site); });
    }

    std::vector<schema::routine_body> bodies;

private:
    static constexpr std::size_t max_bodies = 32;

    bool add(std::string const& site_text) {
        if (std::ranges::count(bodies, site_text, &schema::routine_body::call_site) > 0) return true;
        auto const site = pl::call_site::read(site_text);
        schema::catalog const& catalog = session_.edit().now();
        auto const routine = catalog.get<schema::routine_descriptor>(site.routine);
        if (bodies.size() == max_bodies || routine->is_aggregate() ||
            (routine->language != "sql" && routine->language != "internal"))
            return false;
        if (rights_on(catalog, session_.role, guarded_object_of(catalog, *routine)) == 0) return false;
        pl::routine_surroundings const inside(session_, *routine);
        schema::expression_code code;
        try {
            code = translate(*pl::compile_routine(session_, routine, site, 0));
        } catch (error const&) {  // The first call reports what is wrong with the body.
            session_.cancel.check();
        }
        if (!exec::row_program::of(code)) return false;
        std::set<std::string> inner_sites;
        add_call_sites(code, inner_sites);
        bodies.push_back({site_text, routine->strict, std::move(code)});
        return add_all(inner_sites);
    }

    /// Returns empty code if the function needs a session.
    schema::expression_code translate(pl::program const& function) const {
        schema::declared_type const& result = function.variables[pl::program::result].declared;
        if (function.body.size() != 1 || function.body[0].subject == nullptr || result.domain != 0) return {};
        if (std::ranges::any_of(function.variables, [](pl::variable const& entry) { return entry.declared.is_row(); }))
            return {};
        pl::sql_text const& text = *function.body[0].subject;
        if (!text.parsed.node.is("SelectStmt") || text.parsed.node.has("fromClause")) return {};
        pl::bound_text variables(function, text, std::vector<pl::row_shape>(function.variables.size()));
        bind_context context = session_.binding();
        context.variables = &variables;
        bound_statement const statement = sql::bind(text.parsed.node, text.script.text(), context);
        query::query_view const q = statement.query.view();
        auto const is_immutable_projection = [&](query::relation const& relation) {
            if (relation.kind != query::relation_kind::project) return relation.kind == query::relation_kind::nothing;
            return std::ranges::all_of(q.list(relation.expressions), [&](query::node e) { return is_immutable(q, e); });
        };
        if (!statement.cacheable || statement.columns.size() != 1 ||
            !std::ranges::all_of(q.relations, is_immutable_projection))
            return {};
        schema::expression_code code = code_over_parameters(q);
        for (auto& part : code.parts) {
            if (holds_records(part.type.id) || is_object_id(part.type.id)) return {};
            if (part.what != schema::expression_code::step::column) continue;
            std::size_t const variable = variables.sources.at(static_cast<std::size_t>(part.number)).variable;
            part.number =
                static_cast<std::int32_t>(std::ranges::find(function.inputs, variable) - function.inputs.begin());
        }
        if (!is_portable_(q, code) || !convert_result(code, result.type)) return {};
        return code;
    }

    static bool convert_result(schema::expression_code& code, sql_type wanted) {
        sql_type const given = code.parts.back().type;
        if (given.id == wanted.id) return wanted.modifier < 0 || given == wanted;
        if (!(is_number(given.id) && is_number(wanted.id)) && !(is_string(given.id) && is_string(wanted.id)))
            return false;
        auto& conversion = code.parts.emplace_back();
        conversion.what = schema::expression_code::step::cast;
        conversion.type = wanted;
        conversion.operands = {static_cast<std::uint32_t>(code.parts.size() - 2)};
        return true;
    }

    session_core& session_;
    portability_test is_portable_;
};

/// A dump is restored with an empty search path, in which bodies would not find what they found before.
std::vector<std::string> settings_for_index(session_context& session, schema::table_descriptor const& table) {
    std::string path = session.settings.raw("search_path");
    if (path.empty() || path == "\"\"" || path == "pg_catalog")
        path = (table.schema_name == "public" ? "\"$user\"" : quote_name(table.schema_name)) + ", public";
    std::vector<std::string> settings{"search_path=" + path};
    for (std::string const name : {"TimeZone", "DateStyle", "IntervalStyle"})
        settings.push_back(name + "=" + session.settings.raw(name));
    return settings;
}

bool has_same_behavior(schema::routine_descriptor const& a, schema::routine_descriptor const& b) {
    auto const members = [](schema::routine_descriptor const& routine) {
        return std::tie(routine.language, routine.body, routine.body_path, routine.changes, routine.strict,
                        routine.security_definer, routine.settings);
    };
    auto const defaults = &schema::routine_parameter::default_expression;
    return members(a) == members(b) && std::ranges::equal(a.parameters, b.parameters, {}, defaults, defaults);
}

/// Returns whether the functions of an index may return other results in `after`. A call that has merely lost its
/// function fails until there is one again, and then the index is rebuilt.
bool has_changed_functions(schema::catalog const& before, schema::catalog const& after, schema::object_id database,
                           schema::table_descriptor const& table, schema::index_descriptor const& index) {
    reachable_functions const earlier(before, database, table, index), later(after, database, table, index);
    std::set<std::string> lost_names;
    for (schema::object_id const id : earlier.ids) {
        if (!later.ids.contains(id)) lost_names.insert(before.get<schema::routine_descriptor>(id)->name);
    }
    return std::ranges::any_of(later.ids, [&](schema::object_id id) {
        if (!earlier.ids.contains(id)) return true;
        auto const old = before.get<schema::routine_descriptor>(id),
                   current = after.get<schema::routine_descriptor>(id);
        bool const has_moved = old->name != current->name || old->schema != current->schema;
        return !has_same_behavior(*old, *current) ||
               (later.names(current->name) && (has_moved || lost_names.contains(current->name)));
    });
}

void rebuild_function_index(session_context& session, schema::object_id table, std::size_t position) {
    session.edit();
    session.lock_for_definition(table);
    auto const old = session.catalog().table(table);
    schema::index_descriptor const& index = old->indexes[position];
    try {
        bind_indexes(session, table, index.id);
        session.finish_edit();
        erase_all(session, index.id);
        fill_index(session, *old, position, false);
    } catch (error& failure) {
        if (failure.hint.empty())
            failure.hint = "Index \"" + index.name + "\" calls the function, so it has to be rebuilt or dropped.";
        throw;
    }
}

}  // namespace

void bind_index_functions(session_context& session, schema::table_descriptor const& table,
                          schema::index_descriptor& index, portability_test is_portable) {
    index.routine_bodies.clear();
    std::set<std::string> const sites = call_sites_of(index);
    if (sites.empty() || index.is_definition_only()) return index.routine_settings.clear();
    if (index.routine_settings.empty()) index.routine_settings = settings_for_index(session, table);
    // Writing the functions makes a concurrent CREATE OR REPLACE wait, and then see this index.
    for (schema::object_id const id : reachable_functions(session.edit().now(), session.database, table, index).ids)
        session.edit().put(schema::routine_descriptor(*session.edit().now().get<schema::routine_descriptor>(id)));
    session_core& core = session.core();
    pl::index_call_scope const scope(core, table, index);
    body_translator translator(core, is_portable);
    if (translator.add_all(sites)) index.routine_bodies = std::move(translator.bodies);
    else if (!schema::paths_of(index).empty())
        throw error(errc::feature_not_supported,
                    "a path index can only call user functions that are one SQL expression");
}

void rebuild_indexes_of_changed_functions(session_context& session, schema::catalog const& before, ast statement) {
    std::string_view const type = object_type_of(statement);
    if (!statement.is("CreateFunctionStmt") && !statement.is("DefineStmt") && !is_routine_type(type) &&
        type != "OBJECT_SCHEMA")
        return;
    session.finish_edit();
    auto const after = session.context().catalog;
    for (auto const& [id, table] : after->tables()) {
        for (std::size_t i = 0; i < table->indexes.size(); ++i) {
            if (table->indexes[i].calls_routines() && session.core().runs_routines_of(*table) &&
                has_changed_functions(before, *after, session.database, *table, table->indexes[i]))
                rebuild_function_index(session, id, i);
        }
    }
}

bool index_functions_mention(schema::catalog const& catalog, schema::object_id database,
                             schema::table_descriptor const& table, schema::index_descriptor const& index,
                             std::set<std::string> const& names) {
    return std::ranges::any_of(reachable_functions(catalog, database, table, index).ids, [&](schema::object_id id) {
        return mentions_any(catalog.get<schema::routine_descriptor>(id)->body, names);
    });
}

}  // namespace phantomdb::sql::ddl
