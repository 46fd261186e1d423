/// @file Implements what depends on routines and operators. Stored SQL names them with their schemas; which overload it means is found by binding it.
#pragma once

#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// A piece of stored SQL. `before` and `behind` make a query of it.
struct calling_text {
    dropped_object owner;
    std::string& text;
    std::string before{}, behind{};
    bool is_copy = false;  ///< of a domain's rule

    std::string query() const { return before + text + behind; }
};
using calling_text_visitor = std::function<void(calling_text const&)>;

void visit_calling_texts(name_space const&, schema::view_descriptor& view, calling_text_visitor const& visit) {
    visit({{object_kind::view, view.id, {}}, view.query});
}

void visit_calling_texts(name_space const&, schema::table_descriptor& table, calling_text_visitor const& visit) {
    std::string const from = ") FROM ONLY " + quote_name(table.schema_name) + "." + quote_name(table.name);
    for (schema::column_descriptor& column : table.columns) {
        auto const kind =
            column.generated == schema::generation::always_stored ? object_kind::column : object_kind::column_default;
        if (!column.dropped)
            visit(
                {{kind, table.id, column.name}, column.default_expression, "SELECT (", from, column.default_of_domain});
    }
    for (schema::check_descriptor& check : table.checks)
        visit({{object_kind::check, table.id, check.name}, check.expression, "SELECT (", from, bool(check.origin)});
    for (schema::index_descriptor& index : table.indexes) {
        dropped_object const owner{object_kind::index, table.id, index.name};
        visit({owner, index.predicate, "SELECT (", from});
        for (schema::index_key& key : index.keys) visit({owner, key.expression, "SELECT (", from});
    }
    for (schema::index_key& key : table.partition_key.keys)
        visit({{object_kind::table, table.id, {}}, key.expression, "SELECT (", from});
    for (schema::trigger_descriptor& trigger : table.triggers)
        visit({{object_kind::trigger, table.id, trigger.name}, trigger.condition, "SELECT "});
}

void visit_calling_texts(name_space const& names, schema::type_descriptor& type, calling_text_visitor const& visit) {
    if (!type.domain) return;
    visit({{object_kind::type, type.id, {}}, type.domain->value.default_expression, "SELECT "});
    for (schema::check_descriptor& check : type.domain->checks)
        visit({{object_kind::domain_check, type.id, check.name},
               check.expression,
               "SELECT (",
               over_value(format_type(names, type.domain->value.type))});
}

void visit_calling_texts(name_space const&, schema::routine_descriptor& entry, calling_text_visitor const& visit) {
    for (schema::routine_parameter& parameter : entry.parameters)
        visit({{object_kind::routine, entry.id, {}}, parameter.default_expression, "SELECT "});
}

/// Visits the stored SQL of the session's database. What `visit` changes is stored when all is visited: texts are bound through each other.
void each_calling_text(session_context& session, calling_text_visitor const& visit) {
    name_space const names = session.names();
    std::vector<std::function<void()>> changes;
    auto const visit_all = [&](auto const& objects) {
        for (auto const& entry : objects) {
            auto const home = names.catalog->schema(entry.second->schema);
            if (!home || home->database != session.database) continue;
            auto next = *entry.second;
            bool is_changed = false;
            visit_calling_texts(names, next, [&](calling_text const& piece) {
                if (piece.text.find('(') == std::string::npos || piece.text.find('.') == std::string::npos) return;
                std::string const before = piece.text;
                visit(piece);
                is_changed |= piece.text != before;
            });
            if (is_changed) changes.push_back([&session, next] { session.edit().put(next); });
        }
    };
    visit_all(names.catalog->tables());
    visit_all(names.catalog->views());
    visit_all(names.catalog->types());
    visit_all(names.catalog->all<schema::routine_descriptor>());
    for (auto const& change : changes) change();
}

/// Where a query calls something of this schema and, unless that is empty, of this name.
std::vector<std::size_t> places_of_calls(parsed_script const& query, std::string_view home, std::string_view name) {
    std::vector<std::size_t> places;
    walk(query.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "FuncCall") return;
        auto const parts = ast(&fields).names("funcname");
        if (parts.size() > 1 && parts[parts.size() - 2] == home && (name.empty() || parts.back() == name))
            places.push_back(place_of(ast(&fields)));
    });
    return places;
}

bound_statement bind_calling_text(session_context& session, calling_text const& piece, parsed_script const& query) {
    if (piece.owner.kind == object_kind::trigger) return bind_over_trigger_rows(session, query, piece.owner.id, true);
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = true;
    return sql::bind(query.statements().front().node, query.text(), context);
}

std::vector<std::size_t> places_of_calls(session_context& session, calling_text const& piece,
                                         schema::routine_descriptor const& entry) {
    parsed_script const query = parse(piece.query());
    auto places = places_of_calls(query, session.names().catalog->schema(entry.schema)->name, entry.name);
    if (places.empty()) return places;
    try {
        bound_statement const bound = bind_calling_text(session, piece, query);
        for (bound_call const& call : bound.calls) {
            if (call.routine != entry.id) std::erase(places, static_cast<std::size_t>(call.location));
        }
    } catch (error const& wrong) {
        // Then the name decides. But a later overload that has made the call ambiguous must be able to go.
        if (wrong.code == errc::ambiguous_function) places.clear();
    }
    return places;
}

/// Where the text itself, without `before`, uses an operator.
std::vector<qualified_operator> places_of_operator(session_context& session, calling_text const& piece,
                                                   schema::operator_descriptor const& entry) {
    auto places = qualified_operators(piece.text);
    std::string const& home = session.catalog().schema(entry.schema)->name;
    std::erase_if(places, [&](qualified_operator const& one) {
        return (one.symbol == "!=" ? "<>" : one.symbol) != entry.name || !one.is_in(home);
    });
    if (places.empty()) return places;
    try {
        bound_statement const bound = bind_calling_text(session, piece, parse(piece.query()));
        std::erase_if(places, [&](qualified_operator const& one) {
            return std::ranges::none_of(bound.operators, [&](bound_operator const& used) {
                return used.id == entry.id &&
                       used.location == static_cast<std::int64_t>(piece.before.size() + one.begin);
            });
        });
    } catch (error const& wrong) {
        if (wrong.code == errc::ambiguous_function) places.clear();  // as for calls
    }
    return places;
}

void rewrite_operators(calling_text const& piece, std::vector<qualified_operator> const& places,
                       std::string const& home) {
    text_edits edits;
    for (qualified_operator const& one : places) edits.replace(one.schema_begin, one.schema.size(), quote_name(home));
    piece.text = edits.apply(piece.text, 0, piece.text.size());
}

/// Replaces the names of calls; with `schema_only` all but their last parts.
void rewrite_calls(calling_text const& piece, std::vector<std::size_t> const& places, std::string const& to,
                   bool schema_only) {
    std::string const query = piece.query();
    text_edits edits;
    for (std::size_t const place : places) {
        token_reader reader(query, place);
        token last = reader.next();
        while (reader.next().is('.')) last = reader.next();
        edits.replace(place, (schema_only ? last.begin : last.end()) - place, to);
    }
    piece.text = edits.apply(query, piece.before.size(), piece.before.size() + piece.text.size());
}

/// The routines and operators that a text uses itself.
struct chosen_overloads {
    std::vector<schema::object_id> ids;
    std::vector<std::size_t> call_locations;  ///< The calls come first in `ids`.
};

/// Returns nothing if the text is invalid.
std::optional<chosen_overloads> overloads_of(session_context& session, calling_text const& piece) {
    try {
        bound_statement const bound = bind_calling_text(session, piece, parse(piece.query()));
        chosen_overloads chosen;
        for (bound_call const& call : bound.calls) {
            if (call.location < 0) continue;
            chosen.ids.push_back(call.routine);
            chosen.call_locations.push_back(static_cast<std::size_t>(call.location));
        }
        for (bound_operator const& used : bound.operators) {
            if (used.location >= 0) chosen.ids.push_back(used.id);
        }
        return chosen;
    } catch (error const&) {
        session.cancel.check();
        return std::nullopt;
    }
}

/// Parse trees do not say where a field's name stands. So this name, which no field has, is tried in its place.
constexpr std::string_view absent_field = "phantom: no such field";

/// Whether the binder misses `absent_field` in the type.
bool misses_field_of(session_context& session, calling_text const& piece, parsed_script const& trial,
                     schema::object_id type) {
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = true;
    try {
        if (piece.owner.kind == object_kind::trigger) bind_over_trigger_rows(session, trial, piece.owner.id, true);
        else sql::bind(trial.statements().front().node, trial.text(), context);
    } catch (error const& wrong) {
        return wrong.message.find(absent_field) != std::string::npos &&
               wrong.message.ends_with("data type " +
                                       format_type(context.names, {type_id::record, static_cast<std::int32_t>(type)}));
    }
    return false;
}

/// Where the entry of a select list begins that has its name from `absent_field`; 0 where none has.
std::size_t named_output(parsed_script const& trial) {
    std::size_t place = 0;
    walk(trial.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "ResTarget" || ast(&fields).has("name")) return;
        ast shown = ast(&fields)["val"];
        while (shown.is("TypeCast") || shown.is("CollateClause")) shown = shown["arg"];
        if (shown.is("A_Indirection") && shown.list("indirection").back().text("sval") == absent_field)
            place = place_of(ast(&fields));
    });
    return place;
}

}  // namespace

std::set<dropped_object> users_of_cast(session_context& session, schema::object_id id) {
    std::set<dropped_object> users;
    each_calling_text(session, [&](calling_text const& piece) {
        if (piece.text.empty()) return;
        try {
            if (std::ranges::count(bind_calling_text(session, piece, parse(piece.query())).casts, id) > 0)
                users.insert(piece.owner);
        } catch (error const&) {  // Text that is invalid already does not depend on the cast.
            session.cancel.check();
        }
    });
    return users;
}

void rename_field_in_texts(session_context& session, schema::object_id type, std::string const& from,
                           std::string const& to) {
    bool has_renamed = true;
    auto const rename_some = [&](calling_text const& piece) {
        std::string const query = piece.query();
        text_edits edits;
        token_reader reader(query);
        bool follows_value = false;
        for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
            if (!follows_value || !t.is('.')) {
                follows_value = t.is(')') || t.is(']');
                continue;
            }
            token const field = reader.next();
            if (!field.is_word(from) && field.text != quote_name(from) && field.text != '"' + from + '"') continue;
            parsed_script const trial =
                parse(std::string(query).replace(field.begin, field.text.size(), quote_name(absent_field)));
            if (!misses_field_of(session, piece, trial, type)) continue;
            has_renamed = true;
            edits.replace(field.begin, field.text.size(), quote_name(to));
            std::size_t const output = piece.owner.kind == object_kind::view ? named_output(trial) : 0;
            if (output == 0) continue;
            std::string_view const entry =
                clause_text(query, output, {"from", "where", "order", "limit", "union", "except", "intersect"});
            edits.insert(output + entry.size(), " AS " + quote_name(from));
        }
        piece.text = edits.apply(query, piece.before.size(), piece.before.size() + piece.text.size());
    };
    // The binder stops at the first name that it misses, so each round gets further.
    while (std::exchange(has_renamed, false)) each_calling_text(session, rename_some);
}

std::string routine_description(session_context& session, schema::object_id id) {
    return "function " + routine_signature(session.names(), *session.edit().now().get<schema::routine_descriptor>(id));
}

std::set<dropped_object> callers_of(session_context& session, schema::object_id id) {
    schema::catalog const& now = session.edit().now();
    std::set<dropped_object> callers;
    auto const called = now.get<schema::routine_descriptor>(id);
    auto const used = now.get<schema::operator_descriptor>(id);
    if (now.schema(called ? called->schema : used->schema)->database != session.database)
        return callers;  // its whole database goes
    each_calling_text(session, [&](calling_text const& piece) {
        if (piece.is_copy) return;
        if (called ? !places_of_calls(session, piece, *called).empty()
                   : !places_of_operator(session, piece, *used).empty())
            callers.insert(piece.owner);
    });
    return callers;
}

std::vector<std::pair<dropped_object, schema::object_id>> stored_calls(session_context& session) {
    std::vector<std::pair<dropped_object, schema::object_id>> calls;
    auto const& all = session.catalog().all<schema::routine_descriptor>();
    auto const& operators = session.catalog().all<schema::operator_descriptor>();
    if (all.begin() == all.end() && operators.begin() == operators.end()) return calls;
    each_calling_text(session, [&](calling_text const& piece) {
        for (auto const& [id, entry] : operators) {
            if (piece.is_copy) continue;
            if (session.catalog().schema(entry->schema)->database == session.database &&
                !places_of_operator(session, piece, *entry).empty())
                calls.emplace_back(piece.owner, id);
        }
        std::string const text = pl::in_capitals(piece.text);
        for (auto const& [id, entry] : all) {
            if (piece.is_copy || text.find(pl::in_capitals(entry->name)) == text.npos) continue;
            if (session.catalog().schema(entry->schema)->database == session.database &&
                !places_of_calls(session, piece, *entry).empty())
                calls.emplace_back(piece.owner, id);
        }
    });
    return calls;
}

void preserve_overloads(session_context& session, shared_catalog const& before, std::set<std::string> const& names) {
    using text_key = std::pair<dropped_object, int>;  // An object can have several texts.
    auto const each_mention = [&](auto const& visit) {
        std::map<dropped_object, int> counts;
        each_calling_text(session, [&](calling_text const& piece) {
            text_key const key{piece.owner, counts[piece.owner]++};
            if (mentions_any(piece.text, names)) visit(piece, key);
        });
    };
    std::map<text_key, std::pair<std::string, chosen_overloads>> originals;
    {
        earlier_catalog const earlier(session, before);
        each_mention([&](calling_text const& piece, text_key const& key) {
            if (auto chosen = overloads_of(session, piece)) originals[key] = {piece.text, *std::move(chosen)};
        });
    }
    if (originals.empty()) return;
    each_mention([&](calling_text const& piece, text_key const& key) {
        auto const original = originals.find(key);
        if (original == originals.end()) return;
        chosen_overloads const& wanted = original->second.second;
        auto const current = overloads_of(session, piece);
        if (current && current->ids == wanted.ids) return;
        std::string const written = piece.text, query = piece.query();
        if (!current && written != original->second.first) return;
        auto const& locations = current ? current->call_locations : wanted.call_locations;
        text_edits edits;
        for (std::size_t i = 0; i < std::min(locations.size(), wanted.call_locations.size()); ++i) {
            auto const called = session.catalog().get<schema::routine_descriptor>(wanted.ids[i]);
            if (called && names.contains(called->name))
                cast_arguments(session.catalog(), *called, query, locations[i], edits);
        }
        piece.text = edits.apply(query, piece.before.size(), piece.before.size() + piece.text.size());
        if (auto const pinned = overloads_of(session, piece); pinned && pinned->ids == wanted.ids) return;
        piece.text = written;
        if (!current) return;  // The call is ambiguous now, and fails when it is used.
        throw error(errc::feature_not_supported, "cannot add an overload that would change the meaning of " +
                                                     dropping(session).description(piece.owner))
            .with_hint("Drop that object first, and create it again afterwards.");
    });
    session.finish_edit();
}

void rename_in_callers(session_context& session, schema::object_id id, std::string const& to) {
    auto const called = session.edit().now().get<schema::routine_descriptor>(id);
    each_calling_text(session, [&](calling_text const& piece) {
        rewrite_calls(piece, places_of_calls(session, piece, *called), to, false);
    });
}

void move_in_operator_users(session_context& session, schema::object_id id, std::string const& home) {
    auto const used = session.edit().now().get<schema::operator_descriptor>(id);
    each_calling_text(session, [&](calling_text const& piece) {
        rewrite_operators(piece, places_of_operator(session, piece, *used), home);
    });
}

void rename_schema_in_callers(session_context& session, std::string const& from, std::string const& to) {
    each_calling_text(session, [&](calling_text const& piece) {
        rewrite_calls(piece, places_of_calls(parse(piece.query()), from, {}), quote_name(to) + ".", true);
        auto places = qualified_operators(piece.text);
        std::erase_if(places, [&](qualified_operator const& one) { return !one.is_in(from); });
        rewrite_operators(piece, places, to);
    });
}

}  // namespace phantomdb::sql::ddl
