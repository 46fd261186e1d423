/// @file Binds the SQL-standard body of a routine outside of a call, and rewrites it to keep its meaning.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/bound_text.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// Returns the statements of a body as a script in which everything keeps its position: SELECT is as long as RETURN.
std::string script_of_body(std::string body) {
    token_reader reader(body);
    std::vector<token> tokens;
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) tokens.push_back(t);
    bool const is_block = tokens.front().is_word("begin");
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        bool const is_first = i == (is_block ? 2 : 0) || (i > 0 && tokens[i - 1].is(';'));
        auto const place = body.begin() + static_cast<std::ptrdiff_t>(tokens[i].begin);
        if (is_block && (i < 2 || i + 1 == tokens.size())) std::fill_n(place, tokens[i].text.size(), ' ');
        else if (is_first && tokens[i].is_word("return")) std::ranges::copy(std::string_view("SELECT"), place);
    }
    return body;
}

/// Returns the name of an object with its schema, or an empty string if the catalog does not have it.
std::string qualified_name_of(schema::catalog const& catalog, schema::object_id id) {
    std::string name;
    schema::each_kind([&]<class Descriptor>(std::type_identity<Descriptor>) {
        auto const object = catalog.get<Descriptor>(id);
        auto const home = object ? catalog.schema(schema::head_of(*object).schema) : nullptr;
        if (home) name = quote_name(home->name) + "." + quote_name(schema::head_of(*object).name);
    });
    return name;
}

/// A body that is bound against the session's current catalog. The constructor throws the errors of the binder.
class bound_body {
public:
    bound_body(session_context& session, schema::routine_descriptor routine, std::vector<new_name> const& renames = {})
        : routine_(std::make_shared<schema::routine_descriptor const>(std::move(routine))),
          catalog_(session.context().catalog),
          script_(parse(script_of_body(routine_->body))) {
        bind_context context = session.binding();
        context.names.role = 0;
        context.names.search_path.clear();
        for (std::string const& name : split_identifiers(routine_->body_path)) {
            if (auto const* const home = context.names.find_schema(name)) context.names.search_path.push_back(home->id);
        }
        context.notes_names = true;
        context.new_names = &renames;
        auto const code = pl::compile_routine(session.core(), routine_, {routine_->id, {}, {}}, 0);
        std::vector<pl::row_shape> shapes;
        for (pl::variable const& variable : code->variables) shapes.push_back(variable.shape);
        for (statement const& part : script_.statements()) {
            pl::bound_text variables(*code, code->texts.front(), shapes);
            context.variables = &variables;
            statements_.push_back(sql::bind(part.node, script_.text(), context));
            note_references(context.names, part.node, statements_.back());
        }
    }

    /// Returns the ids of the objects that the text names, in the order of the text.
    std::vector<schema::object_id> objects() const {
        std::vector<schema::object_id> ids;
        for (auto const& entry : references_) ids.push_back(entry.second.id);
        return ids;
    }

    /// Returns how the binder resolved the names that are not fully spelled out.
    std::vector<std::pair<noted_name::kind, std::string>> resolutions() const {
        std::vector<std::pair<noted_name::kind, std::string>> all;
        for (bound_statement const& bound : statements_) {
            for (noted_name const& name : bound.names) all.emplace_back(name.what, name.text);
        }
        return all;
    }

    /// Returns the ordinals of the columns that it writes, and the values of its enum constants.
    std::set<std::tuple<std::size_t, schema::object_id, char, std::int64_t>> details() const {
        std::set<std::tuple<std::size_t, schema::object_id, char, std::int64_t>> all;
        auto const named = objects();
        for (std::size_t i = 0; i < statements_.size(); ++i) {
            for (relation_use const& use : statements_[i].uses) {
                if (std::ranges::count(named, use.relation) == 0) continue;
                for (std::int16_t const column : use.inserted) all.emplace(i, use.relation, 'i', column);
                for (std::int16_t const column : use.updated) all.emplace(i, use.relation, 'u', column);
            }
            each_read_constant(statements_[i], [&](std::size_t, sql_type type, datum value, std::string_view) {
                if (type.id == type_id::enumeration) all.emplace(i, oid_of(type), 'e', value.i);
            });
        }
        return all;
    }

    /// Returns the body with the edits that `settle(bound, text, edits)` makes for each statement.
    template <class Settle>
    std::string edited(Settle const& settle) const {
        text_edits edits;
        for (bound_statement const& bound : statements_) settle(bound, script_.text(), edits);
        return edits.apply(routine_->body, 0, routine_->body.size());
    }

    /// Returns the body with stars expanded, columns qualified by their tables, and parameters written as numbers.
    std::string with_settled_names() const {
        return edited([&](bound_statement const& bound, std::string_view text, text_edits& edits) {
            settle_names(bound, text, edits);
            number_parameters(bound, script_.statements()[static_cast<std::size_t>(&bound - statements_.data())].node,
                              edits);
        });
    }

    /// Returns the body with every object under the name that it has in `later`. `renames` are those of the constructor.
    std::string spelled_for(schema::catalog const& later, std::vector<new_name> const& renames,
                            std::set<std::string> const& overloaded) const {
        return edited([&](bound_statement const& bound, std::string_view text, text_edits& edits) {
            ast const root = script_.statements()[static_cast<std::size_t>(&bound - statements_.data())].node;
            rename_in_text(bound, root, text, edits);
            walk(root, [&](std::string_view kind, boost::json::value const& fields) {
                ast const node(&fields);
                if (kind.ends_with("Stmt") && node.has("relation")) rename_target(node, renames, edits);
                if (kind != "FuncCall" || node.location() < 0) return;
                auto const name = node.names("funcname");
                if (!overloaded.contains(std::string(name.back()))) return;
                auto const called = references_.find(place_of(node));
                if (called != references_.end()) {
                    cast_arguments(later, *catalog_->get<schema::routine_descriptor>(called->second.id), text,
                                   place_of(node), edits);
                } else if (name.size() == 1) {
                    edits.insert(place_of(node), "pg_catalog.");
                }
            });
            each_read_constant(bound, [&](std::size_t at, sql_type type, datum value, std::string_view characters) {
                auto const known = type.id == type_id::enumeration ? later.type(oid_of(type)) : nullptr;
                auto const* const label = known ? known->labels.find(value.i) : nullptr;
                if (label && label->name != characters)
                    edits.replace(at, constant_size(text, at), quote_text(label->name));
            });
            for (auto const& [at, reference] : references_) {
                std::string const name = qualified_name_of(later, reference.id);
                if (reference.form == spelling::constant) edits.replace(at, constant_size(text, at), quote_text(name));
                if (reference.form == spelling::name) edits.replace(at, end_of_name(at) - at, name);
                if (reference.form == spelling::target) edits.replace(at, end_of_name(at) - at, name + reference.alias);
            }
        });
    }

private:
    enum class spelling : std::uint8_t {
        name,
        constant,   ///< A name in a string, as `nextval` and `regclass` take it.
        target,     ///< The table that a statement changes.
        unchanged,  ///< An operator, or an item of FROM, which `rename_in_text` spells.
    };
    struct object_reference {
        schema::object_id id = 0;
        spelling form = spelling::name;
        std::string alias{};  ///< It keeps the old name of a target.
    };

    void note(std::int64_t location, object_reference reference) {
        if (location >= 0 && reference.id >= schema::first_user_id)
            references_.emplace(static_cast<std::size_t>(location), std::move(reference));
    }

    void note_references(name_space const& names, ast root, bound_statement const& bound) {
        for (bound_call const& call : bound.calls) note(call.location, {call.routine});
        for (bound_operator const& used : bound.operators) note(used.location, {used.id, spelling::unchanged});
        each_read_constant(bound, [&](std::size_t at, sql_type type, datum value, std::string_view) {
            auto const id = static_cast<schema::object_id>(value.i);
            if ((type.id == type_id::regclass || type.id == type_id::regtype) &&
                !qualified_name_of(*catalog_, id).empty())
                note(static_cast<std::int64_t>(at), {id, spelling::constant});
        });
        walk(root, [&](std::string_view kind, boost::json::value const& fields) {
            ast const node(&fields);
            if (kind == "RangeVar" || kind == "relation") note_relation(names, node, bound, kind == "relation");
            if (kind == "FuncCall") note_sequence(names, node);
            if (kind != "typeName") return;
            written_name const name = name_of(node.list("names"));
            if (find_built_in_type(names, name.schema, name.name)) return;
            if (auto const type = find_made_type(names, name.schema, name.name))
                note(node.location(), {schema::object_of_type(type->id)});
        });
    }

    void note_relation(name_space const& names, ast range, bound_statement const& bound, bool is_target) {
        written_name const name = name_of(range);
        // The binder notes a schema for every name without one, unless that name means a CTE.
        auto const is_here = [&](noted_name const& noted) { return noted.location == range.location(); };
        if (!is_target && name.schema.empty() && std::ranges::none_of(bound.names, is_here)) return;
        auto const relation = names.find(name.schema, name.name);
        if (!relation) return;
        note(range.location(), {relation->id, is_target ? spelling::target : spelling::unchanged,
                                range.has("alias") ? "" : " AS " + quote_name(name.name)});
    }

    void note_sequence(name_space const& names, ast call) {
        std::string_view const function = call.names("funcname").back();
        if ((function != "nextval" && function != "currval" && function != "setval") || call.list("args").empty())
            return;
        ast const constant = call.list("args").front();
        if (!constant.is("A_Const") || !constant.has("sval")) return;
        auto const parts = schema::split_name(constant["sval"].text("sval"));
        if (auto const sequence = names.find(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back()))
            note(constant.location(), {sequence->id, spelling::constant});
    }

    std::size_t end_of_name(std::size_t at) const {
        token_reader reader(script_.text(), at);
        token last = reader.next();
        while (reader.next().is('.')) last = reader.next();
        return last.end();
    }

    void number_parameters(bound_statement const& bound, ast root, text_edits& edits) const {
        std::map<std::string, std::size_t, std::less<>> numbers;
        std::size_t count = 0;
        for (schema::routine_parameter const& parameter : routine_->parameters) {
            if (parameter.is_input()) numbers.emplace(parameter.name, ++count);
        }
        std::set<std::int64_t> outputs;  // A bare name in a select list also names its column.
        walk(root, [&](std::string_view kind, boost::json::value const& fields) {
            ast const node(&fields);
            if (kind == "ResTarget" && !node.has("name") && node["val"].is("ColumnRef"))
                outputs.insert(node["val"].location());
            auto const is_variable = [&](noted_name const& noted) {
                return noted.what == noted_name::kind::variable && noted.location == node.location();
            };
            if (kind != "ColumnRef" || std::ranges::none_of(bound.names, is_variable)) return;
            auto const parts = node.names("fields");
            if (parts.back().empty()) return;
            std::size_t const at = parts.size() > 1 && parts[0] == routine_->name && numbers.contains(parts[1]) ? 1 : 0;
            auto const number = numbers.find(parts[at]);
            if (number == numbers.end()) return;
            std::string text = "$" + std::to_string(number->second);
            if (at + 1 < parts.size()) text += "." + quote_name(parts.back());
            if (outputs.contains(node.location())) text += " AS " + quote_name(parts.back());
            edits.replace(place_of(node), end_of_name(place_of(node)) - place_of(node), std::move(text));
        });
    }

    /// Renames the columns that an INSERT, UPDATE or MERGE assigns, and those of a conflict target.
    void rename_target(ast change, std::vector<new_name> const& renames, text_edits& edits) const {
        auto const target = references_.find(place_of(change["relation"]));
        if (target == references_.end()) return;
        auto const rename_at = [&](std::size_t at) {
            token const word = token_reader(script_.text(), at).next();
            for (new_name const& entry : renames) {
                if (entry.relation == target->second.id && !entry.column.empty() &&
                    (word.is_word(entry.column) || word.text == '"' + entry.column + '"'))
                    edits.replace(word.begin, word.text.size(), entry.text);
            }
        };
        std::vector<ast_list> lists{change.list("cols"), change.list("targetList"),
                                    change["onConflictClause"].list("targetList")};
        for (ast clause : change.list("mergeWhenClauses")) lists.push_back(clause.list("targetList"));
        for (ast_list const& columns : lists) {
            for (ast column : columns) rename_at(place_of(column));
        }
        ast const conflict = change["onConflictClause"]["infer"];
        token_reader reader(script_.text(), place_of(conflict));
        for (ast column : conflict.list("indexElems")) {
            if (!column.has("name")) return;
            reader.next();  // This is the parenthesis or the comma.
            rename_at(reader.next().begin);
        }
    }

    std::shared_ptr<schema::routine_descriptor const> routine_;
    shared_catalog catalog_;
    parsed_script script_;
    std::vector<bound_statement> statements_;
    std::map<std::size_t, object_reference> references_;  ///< By their positions in the text.
};

/// Returns nothing if the body is invalid.
std::optional<bound_body> try_to_bind(session_context& session, schema::routine_descriptor const& routine) {
    try {
        return bound_body(session, routine);
    } catch (error const&) {
        session.cancel.check();
        return std::nullopt;
    }
}

/// Returns the new names of these relations and of their columns.
std::vector<new_name> renames_between(schema::catalog const& before, schema::catalog const& after,
                                      std::set<schema::object_id> const& ids) {
    std::vector<new_name> renames;
    auto const compare = [&](auto const& earlier, auto const& later) {
        if (!earlier || !later) return;
        if (earlier->name != later->name || earlier->schema_name != later->schema_name)
            renames.push_back({later->id, {}, qualified_name_of(after, later->id)});
        for (std::size_t i = 0; i < std::min(earlier->columns.size(), later->columns.size()); ++i) {
            if (earlier->columns[i].name != later->columns[i].name)
                renames.push_back({later->id, earlier->columns[i].name, quote_name(later->columns[i].name)});
        }
    };
    for (schema::object_id const id : ids) {
        compare(before.table(id), after.table(id));
        compare(before.view(id), after.view(id));
    }
    return renames;
}

}  // namespace

std::string body_with_settled_times(session_context& session, schema::routine_descriptor const& routine) {
    auto const bound = try_to_bind(session, routine);
    return bound ? bound->edited(settle_times) : routine.body;
}

preserved_body preserve_body(session_context& session, shared_catalog const& before,
                             schema::routine_descriptor const& routine, std::string const& path,
                             std::set<std::string> const& overloaded) {
    shared_catalog const after = session.context().catalog;
    schema::routine_descriptor next = *after->get<schema::routine_descriptor>(routine.id);
    next.body_path = path;
    auto const as_written = try_to_bind(session, next);
    std::optional<bound_body> settled;
    {
        earlier_catalog const earlier(session, before);
        auto const original = try_to_bind(session, routine);
        if (!original) return {routine.body};  // The routine was unusable before.
        auto const objects = original->objects();
        for (schema::object_id const id : objects) {
            if (qualified_name_of(*after, id).empty()) return {std::nullopt, id};
        }
        parsed_script const script = parse(script_of_body(routine.body));
        for (statement const& part : script.statements()) {
            if (has_shifted_aliases(*before, *after, part.node)) return {};
        }
        auto const renames = renames_between(*before, *after, {objects.begin(), objects.end()});
        if (as_written && renames.empty() && as_written->objects() == objects &&
            as_written->resolutions() == original->resolutions() && as_written->details() == original->details())
            return {routine.body};

        schema::routine_descriptor draft = routine;
        draft.body = original->edited(settle_natural_joins);
        if (auto const joined = try_to_bind(session, draft)) draft.body = joined->with_settled_names();
        settled = try_to_bind(session, draft);
        if (!settled) return {};
        next.body = bound_body(session, draft, renames).spelled_for(*after, renames, overloaded);
    }
    auto const rewritten = try_to_bind(session, next);
    if (!rewritten || rewritten->objects() != settled->objects() || rewritten->details() != settled->details() ||
        rewritten->resolutions() != settled->resolutions())
        return {};
    return {next.body};
}

}  // namespace phantomdb::sql::ddl
