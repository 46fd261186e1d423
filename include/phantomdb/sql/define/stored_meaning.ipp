/// @file Finds the stored SQL that a DDL statement may have affected, and stores its rewritten form.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/sql/define/index_configurations.hpp>
#include <phantomdb/sql/define/index_functions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// Whether a routine, a column or a type has the row type of one of these relations. A text can then read their columns
/// without naming them.
bool has_row_type_users(schema::catalog const& catalog, std::set<schema::object_id> const& relations) {
    auto const is_row = [&](sql_type type) {
        return holds_records(type.id) && type.modifier > 0 &&
               relations.contains(schema::object_of_type(static_cast<schema::object_id>(type.modifier)));
    };
    auto const has_row = [&](std::vector<schema::column_descriptor> const& columns) {
        return std::ranges::any_of(columns, is_row, &schema::column_descriptor::type);
    };
    for (auto const& entry : catalog.all<schema::routine_descriptor>()) {
        if (is_row(entry.second->result.type)) return true;
        for (schema::routine_parameter const& parameter : entry.second->parameters) {
            if (is_row(parameter.declared.type)) return true;
        }
    }
    for (auto const& entry : catalog.tables()) {
        if (has_row(entry.second->columns)) return true;
    }
    for (auto const& entry : catalog.views()) {
        if (has_row(entry.second->columns)) return true;
    }
    for (auto const& entry : catalog.types()) {
        schema::type_descriptor const& type = *entry.second;
        if ((type.attributes && has_row(*type.attributes)) || (type.domain && is_row(type.domain->value.type)))
            return true;
    }
    return false;
}

/// Whether the catalog has a routine or an operator with one of these names.
bool has_overload_named(schema::catalog const& catalog, std::set<std::string> const& names) {
    auto const has_name = [&](auto const& objects) {
        for (auto const& entry : objects) {
            if (names.contains(entry.second->name)) return true;
        }
        return false;
    };
    return has_name(catalog.all<schema::routine_descriptor>()) || has_name(catalog.all<schema::operator_descriptor>());
}

/// The effects of one statement on how names are resolved.
struct name_changes {
    std::set<std::string> names;  ///< The old and new names of objects that were created, renamed, dropped or reshaped.
    std::set<std::string> overloaded;      ///< The names of routines and operators that were created or renamed.
    std::set<schema::object_id> reshaped;  ///< The tables and views whose columns were added, renamed or dropped.
    bool is_indirect = false;              ///< Columns, labels or schemas changed, which a text can use without a name.

    name_changes(session_context const& session, schema::catalog const& before) {
        for (auto const& object : session.context().defined.objects) {
            schema::with_descriptor(object.first, [&]<class Descriptor>(std::type_identity<Descriptor>) {
                add(before.get<Descriptor>(object.second).get(),
                    session.catalog().get<Descriptor>(object.second).get());
            });
        }
        if (!reshaped.empty()) is_indirect = is_indirect || has_row_type_users(before, reshaped);
    }

private:
    template <class Descriptor>
    void add(Descriptor const* earlier, Descriptor const* later) {
        if (earlier == later) return;
        schema::object_head const from = earlier ? schema::head_of(*earlier) : schema::object_head();
        schema::object_head const to = later ? schema::head_of(*later) : schema::object_head();
        bool const is_renamed = from.name != to.name || from.schema != to.schema;
        if (is_renamed && earlier) names.emplace(from.name);
        if (is_renamed && later) {
            names.emplace(to.name);
            if (to.kind == schema::record_kind::routine || to.kind == schema::record_kind::operator_) {
                overloaded.emplace(to.name);
                if (earlier) overloaded.emplace(from.name);
            }
        }
        if (!earlier || !later) return;
        is_indirect |= to.kind == schema::record_kind::type || (to.kind == schema::record_kind::schema && is_renamed);
        if constexpr (requires { later->columns; }) {
            auto const name = &schema::column_descriptor::name;
            if (std::ranges::equal(earlier->columns, later->columns, {}, name, name)) return;
            reshaped.insert(later->id);
            names.emplace(to.name);
        }
    }
};

bool is_in_own_database(session_context const& session, schema::object_id home) {
    auto const place = session.catalog().schema(home);
    return place && place->database == session.database;
}

/// Earlier releases stored NATURAL JOIN as it was written.
void settle_older_natural_joins(session_context& session, shared_catalog const& before) {
    std::vector<schema::view_descriptor> rewritten;
    for (auto const& [id, view] : before->views()) {
        auto const current = session.catalog().view(id);
        if (!current || !is_in_own_database(session, current->schema) || current->query != view->query ||
            !mentions_any(view->query, {"natural"}))
            continue;
        schema::view_descriptor next = *current;
        try {
            earlier_catalog const earlier(session, before);
            next.query = without_natural_joins(session, view->query);
        } catch (error const&) {  // The view was unusable before.
            session.cancel.check();
        }
        if (next.query != view->query) rewritten.push_back(std::move(next));
    }
    for (schema::view_descriptor& view : rewritten) session.edit().put(std::move(view));
    session.finish_edit();
}

std::string path_after_renames(session_context const& session, schema::catalog const& before, std::string const& path) {
    std::string next;
    for (std::string const& name : split_identifiers(path)) {
        auto const* const earlier = before.find_schema(session.database, name);
        auto const later = earlier ? session.catalog().schema(earlier->id) : nullptr;
        next += (next.empty() ? "" : ", ") + quote_name(later ? later->name : name);
    }
    return next;
}

/// Makes BM25 indexes follow a configuration whose qualified name has changed.
void rename_bm25_configurations(session_context& session, schema::catalog const& before) {
    shared_catalog const after = session.context().catalog;
    for (auto const& [id, table] : before.tables()) {
        for (std::size_t i = 0; i < table->indexes.size(); ++i) {
            schema::object_id const configuration = bm25_configuration(before, *table, table->indexes[i]);
            if (configuration == 0 ||
                bm25_configuration_name(before, configuration) == bm25_configuration_name(*after, configuration))
                continue;
            session.edit();
            session.lock_for_definition(id);
            schema::table_descriptor next = *session.edit().now().table(id);
            name_bm25_configuration(*after, next.indexes[i], configuration);
            session.edit().put(std::move(next));
        }
    }
    session.finish_edit();
}

bool says_cascade(ast statement) {
    auto const cascades = [](ast part) { return part.text("behavior") == "DROP_CASCADE"; };
    return cascades(statement) || std::ranges::any_of(statement.list("cmds"), cascades);
}

/// Returns how many column names of the view lack their table, or nothing if the view is invalid.
std::optional<std::ptrdiff_t> unqualified_columns(session_context& session, schema::view_descriptor const& view) {
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = context.notes_names = true;
    try {
        parsed_script const script = parse(view.query);
        bound_statement const bound = sql::bind(script.statements().front().node, script.text(), context);
        return std::ranges::count(bound.names, noted_name::kind::prefix, &noted_name::what);
    } catch (error const&) {
        session.cancel.check();
        return std::nullopt;
    }
}

/// Whether a view stays valid, and no column captures a name that cannot be qualified: that of a whole row, or of a
/// column that FULL JOIN merges.
bool keeps_its_columns(session_context& session, shared_catalog const& before, schema::view_descriptor const& view) {
    auto const later = unqualified_columns(session, view);
    if (later == 0) return true;
    earlier_catalog const earlier(session, before);
    auto const original = unqualified_columns(session, *before->view(view.id));
    return !original || (later && *later <= *original);
}

/// Views that read the changed columns through a function's result are not among the users of the table.
void check_views(session_context& session, shared_catalog const& before, name_changes const& changes, ast statement) {
    std::set<std::string> sources;
    for (auto const& entry : before->all<schema::routine_descriptor>()) {
        if (changes.reshaped.contains(schema::object_of_type(entry.second->result.row_type())))
            sources.insert(entry.second->name);
    }
    std::vector<dropped_object> broken;
    for (auto const& entry : before->views()) {
        auto const view = session.catalog().view(entry.first);
        if (!view || !is_in_own_database(session, view->schema)) continue;
        if (statement.is("ViewStmt") && view != entry.second) continue;  // It has just been replaced.
        bool const calls_source = !sources.empty() && mentions_any(view->query, sources);
        auto const is_reshaped = [&](schema::object_id id) { return changes.reshaped.contains(id); };
        if (!calls_source && std::ranges::none_of(view->uses, is_reshaped)) continue;
        // RENAME has checked the views that it rewrote, and its new aliases change which names can be qualified.
        if (!calls_source && statement.is("RenameStmt") && view->query != entry.second->query) continue;
        if (!keeps_its_columns(session, before, *view) ||
            (calls_source &&
             has_shifted_aliases(*before, session.catalog(), parse(view->query).statements().front().node)))
            broken.push_back({object_kind::view, view->id, {}});
    }
    if (broken.empty()) return;
    dropping plan(session);
    for (dropped_object const& view : broken) {
        if (!says_cascade(statement)) {
            throw error(errc::dependent_objects_still_exist,
                        "cannot change columns that " + plan.description(view) + " depends on")
                .with_detail("The view would become invalid or change its meaning.")
                .with_hint("Drop the view first, and create it again afterwards.");
        }
        session.note(severity::notice, sqlstate{"00000"}, "drop cascades to " + plan.description(view));
        plan.target(view);
    }
    plan.execute(true);
    session.finish_edit();
}

[[noreturn]] void refuse_breaking_body(session_context& session, schema::catalog const& before,
                                       schema::object_id routine, schema::object_id missing) {
    std::string const dependent = routine_description(session, routine);
    std::string object;
    schema::each_head(before, [&](schema::object_head const& head) {
        if (head.id != missing) return;
        auto const called = before.get<schema::routine_descriptor>(missing);
        name_space const names = session.names_in(before);
        bool const is_visible = std::ranges::count(names.search_path, head.schema) > 0;
        std::string const prefix = is_visible ? "" : quote_name(before.schema(head.schema)->name) + ".";
        object = called ? "function " + routine_signature(names, *called)
                        : std::string(head.terms.word) + " " + prefix + quote_name(head.name);
    });
    if (object.empty()) {
        throw error(errc::dependent_objects_still_exist, "cannot change an object that " + dependent + " depends on")
            .with_detail("The body of the function would become invalid or change its meaning.")
            .with_hint("Drop the function first, and create it again afterwards.");
    }
    throw error(errc::dependent_objects_still_exist, "cannot drop " + object + " because other objects depend on it")
        .with_detail(dependent + " depends on " + object)
        .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
}

/// Returns whether it dropped routines, on which further bodies may depend.
bool preserve_bodies(session_context& session, shared_catalog const& before, name_changes const& changes,
                     ast statement) {
    std::vector<schema::routine_descriptor> rewritten;
    std::map<schema::object_id, schema::object_id> broken;  // The values are the missing objects.
    for (auto const& [id, routine] : before->all<schema::routine_descriptor>()) {
        if (routine->body_path.empty()) continue;
        auto const current = session.catalog().get<schema::routine_descriptor>(id);
        if (!current || !is_in_own_database(session, current->schema) || current->body != routine->body) continue;
        if (statement.is("CreateFunctionStmt") && current != routine) continue;  // It has just been replaced.
        if (!changes.is_indirect && !mentions_any(routine->body, changes.names)) continue;
        schema::routine_descriptor next = *current;
        next.body_path = path_after_renames(session, *before, routine->body_path);
        preserved_body const body = preserve_body(session, before, *routine, next.body_path, changes.overloaded);
        if (!body.text) {
            broken.emplace(id, body.missing);
            continue;
        }
        next.body = *body.text;
        if (next.body != current->body || next.body_path != current->body_path) rewritten.push_back(std::move(next));
    }
    for (schema::routine_descriptor& routine : rewritten) session.edit().put(std::move(routine));
    if (!broken.empty()) {
        if (!says_cascade(statement))
            refuse_breaking_body(session, *before, broken.begin()->first, broken.begin()->second);
        dropping plan(session);
        for (auto const& entry : broken) {
            session.note(severity::notice, sqlstate{"00000"},
                         "drop cascades to " + routine_description(session, entry.first));
            plan.target({object_kind::routine, entry.first, {}});
        }
        plan.execute(true);
    }
    session.finish_edit();
    return !broken.empty();
}

/// Skips `VARIADIC`, `DISTINCT`, `ALL` and `name =>`. Returns the name, if there is one.
token skip_argument_prefix(token_reader& reader) {
    for (token name;;) {
        token_reader ahead = reader;
        token const first = ahead.next();
        if (!first.is_word("variadic") && !first.is_word("distinct") && !first.is_word("all")) {
            token const second = ahead.next(), third = ahead.next();
            if (!(second.is('=') && third.is('>')) && !(second.is(':') && third.is('='))) return name;
            name = first;
        }
        reader = ahead;
    }
}

}  // namespace

bool mentions_any(std::string_view text, std::set<std::string> const& names) {
    std::string const capitals = pl::in_capitals(std::string(text));
    return std::ranges::any_of(names, [&](std::string const& name) {
        return capitals.find(pl::in_capitals(name.substr(0, name.find_first_of("\"'")))) != std::string::npos;
    });
}

bool has_shifted_aliases(schema::catalog const& before, schema::catalog const& after, ast query) {
    bool is_shifted = false;
    walk(query, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "RangeFunction") return;
        std::size_t const aliases = ast(&fields)["alias"].list("colnames").size();
        for (ast item : ast(&fields).list("functions")) {
            auto const name = item.list("items").front().names("funcname");
            if (aliases == 0 || name.empty()) continue;
            for (auto const& entry : before.all<schema::routine_descriptor>()) {
                if (entry.second->name != name.back()) continue;
                schema::object_id const id = schema::object_of_type(entry.second->result.row_type());
                auto const earlier = before.table(id), later = after.table(id);
                for (std::size_t i = 0, living = 0; earlier && later && i < earlier->columns.size(); ++i) {
                    if (!earlier->columns[i].dropped) is_shifted |= living++ < aliases && later->columns[i].dropped;
                }
            }
        }
    });
    return is_shifted;
}

void cast_arguments(schema::catalog const& catalog, schema::routine_descriptor const& called, std::string_view text,
                    std::size_t location, text_edits& edits) {
    std::vector<schema::routine_parameter> inputs = called.parameters;
    std::erase_if(inputs, [](schema::routine_parameter const& parameter) { return !parameter.is_input(); });
    name_space names;
    names.catalog = &catalog;
    names.database = catalog.schema(called.schema)->database;
    token_reader reader(text, location);
    token next = reader.next();
    while (!next.text.empty() && !next.is('(')) next = reader.next();
    for (std::size_t position = 0; !inputs.empty() && next.is(position == 0 ? '(' : ','); ++position) {
        bool const says_variadic = token_reader(reader).next().is_word("variadic");
        token const name = skip_argument_prefix(reader);
        next = reader.next();
        std::size_t const begin = next.begin;
        std::size_t end = begin;
        for (int depth = 0; !next.text.empty(); end = next.end(), next = reader.next()) {
            if (depth == 0 && (next.is(',') || next.is(')') || next.is_word("order"))) break;
            depth += (next.is('(') || next.is('[')) - (next.is(')') || next.is(']'));
        }
        auto const named = std::ranges::find_if(inputs, [&](schema::routine_parameter const& parameter) {
            return !name.text.empty() && (name.is_word(parameter.name) || name.text == '"' + parameter.name + '"');
        });
        auto const& parameter = named != inputs.end() ? *named : inputs[std::min(position, inputs.size() - 1)];
        schema::declared_type wanted = parameter.declared;
        if (end == begin || wanted.pseudo != schema::pseudo_type::plain) continue;
        if (parameter.mode == 'v' && !says_variadic) wanted = {element_of(wanted.type)};
        // Without a length, `character` and `bit` mean a length of one.
        type_id const element = is_array(wanted.type.id) ? element_of(wanted.type.id) : wanted.type.id;
        bool const has_implied_length = wanted.domain == 0 && (element == type_id::bpchar || element == type_id::bit);
        edits.enclose(begin, end);
        edits.insert(end, "::" + (has_implied_length ? '"' + std::string(facts(wanted.type.id).pg_name) + '"'
                                                     : declared_type_text(names, wanted)));
    }
}

void preserve_stored_meanings(session_context& session, shared_catalog const& before, ast statement) {
    session.finish_edit();
    if (before == session.context().catalog) return;
    if (statement.is("RenameStmt") || statement.is("AlterObjectSchemaStmt"))
        rename_bm25_configurations(session, *before);
    name_changes changes(session, *before);
    if (changes.is_indirect || !changes.reshaped.empty()) settle_older_natural_joins(session, before);
    if (!changes.reshaped.empty()) check_views(session, before, changes, statement);
    // A stored call names its schema, so only a second routine of that name can capture it.
    if (!changes.overloaded.empty() && has_overload_named(*before, changes.overloaded))
        preserve_overloads(session, before, changes.overloaded);
    while (preserve_bodies(session, before, changes, statement)) changes = name_changes(session, *before);
    rebuild_indexes_of_changed_functions(session, *before, statement);
}

}  // namespace phantomdb::sql::ddl
