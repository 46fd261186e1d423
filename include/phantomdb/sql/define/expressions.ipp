#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/session/catalog_names.hpp>

#include <algorithm>
#include <functional>

namespace phantomdb::sql::ddl {

bool is_null_constant(ast expression) {
    while (expression.is("TypeCast")) expression = expression["arg"];
    return expression.is("A_Const") && expression.flag("isnull");
}

std::vector<schema::object_id> referenced_relations(session_context& session, ast query) {
    std::vector<schema::object_id> ids;
    auto add = [&](schema::object_id id) {
        if (id >= schema::first_user_id && std::find(ids.begin(), ids.end(), id) == ids.end()) ids.push_back(id);
    };
    walk(query, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "RangeVar") {
            if (auto found = find(session, name_of(ast(&fields)))) add(found->id);
        }
    });
    return ids;
}

void refuse_subqueries(ast expression, std::string_view text, std::string_view where, bool may_name_columns) {
    auto refuse = [&](std::string_view what, boost::json::value const& at) {
        throw error(errc::feature_not_supported, "cannot use " + std::string(what) + " in " + std::string(where))
            .at(character_position(text, ast(&at).location()));
    };
    walk(expression, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "SubLink") refuse("subquery", fields);
        if (kind == "ColumnRef" && !may_name_columns) refuse("column reference", fields);
    });
}

namespace {

/// Where the last part of a name begins that is written at `at`, in `parts` parts.
std::size_t last_part(std::string_view text, std::size_t at, std::size_t parts) {
    token_reader reader(text, at);
    std::size_t place = reader.next().begin;
    for (std::size_t i = 1; i < parts; ++i) {
        reader.next();
        place = reader.next().begin;
    }
    return place;
}

}  // namespace

std::string with_column_renamed(std::string const& expression, std::string_view from, std::string_view to) {
    return with_column_written(expression, from, quote_name(to));
}

std::string with_column_written(std::string const& expression, std::string_view from, std::string_view written) {
    parsed_expression const parsed = parse_expression(expression);
    std::string text(parsed.script.text());
    std::vector<std::size_t> places;
    walk(parsed.root, [&](std::string_view kind, boost::json::value const& fields) {
        auto const names = ast(&fields).names("fields");
        if (kind != "ColumnRef" || names.empty() || names.back() != from) return;
        // The last of the names, which may be qualified.
        places.push_back(last_part(text, static_cast<std::size_t>(ast(&fields).location()), names.size()));
    });
    std::ranges::sort(places, std::greater<>());
    for (std::size_t place : places) text.replace(place, token_reader(text, place).next().text.size(), written);
    return text.substr(std::string_view("SELECT ").size());
}

namespace {

/// The constant that names the sequence in a call of nextval and its kin; none for any other call.
ast name_of_sequence(ast call) {
    std::string_view const function = call.names("funcname").back();
    bool const counts = function == "nextval" || function == "currval" || function == "setval";
    if (!counts || call.list("args").empty()) return {};
    ast name = call.list("args").front();
    for (; name.is("TypeCast"); name = name["arg"]) {
        if (name["typeName"].names("names").back() == "text") return {};  // asks for a look-up at each call
    }
    if (!name.is("A_Const") || !name.has("sval")) return {};
    std::string_view const written = name["sval"].text("sval");
    bool const is_id = written.find_first_not_of("0123456789") == written.npos;
    return is_id ? ast() : name;
}

std::shared_ptr<schema::sequence_descriptor const> find_sequence(session_context& session, ast constant) {
    auto const parts = split_name(constant["sval"].text("sval"));
    auto const found = session.names().find(parts.size() > 1 ? parts[parts.size() - 2] : std::string(), parts.back());
    if (!found || found->type != schema::relation_type::sequence) return nullptr;
    return session.edit().now().sequence(found->id);
}

std::shared_ptr<schema::sequence_descriptor const> sequence_called(session_context& session, ast constant) {
    if (auto found = find_sequence(session, constant)) return found;
    throw error(errc::undefined_table,
                "relation \"" + std::string(constant["sval"].text("sval")) + "\" does not exist");
}

void count_with(schema::column_descriptor& column, schema::sequence_descriptor const& sequence) {
    column.sequence = sequence.id;
    column.default_expression = "nextval(" + sequence_in_text(sequence.id) + ")";
}

}  // namespace

void settle_sequences(session_context& session, ast tree, std::string_view text, text_edits& edits) {
    walk(tree, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "FuncCall") return;
        ast const name = name_of_sequence(ast(&fields));
        if (!name || name.location() < 0) return;
        auto const sequence = sequence_called(session, name);
        auto const at = static_cast<std::size_t>(name.location());
        edits.replace(at, constant_size(text, at), sequence_in_text(sequence->id));
    });
}

namespace {

void settle_collation(name_space const& names, ast written, std::string_view text, text_edits& edits) {
    if (written.list("collname").size() != 1) return;
    schema::object_id const id = collation_named(names, written.list("collname"), 0).id;
    for (schema::object_id const place : names.search_path) {
        auto const home = names.catalog->schema(place);
        if (std::ranges::count(home->collations, id, &schema::collation_descriptor::id) == 0) continue;
        token_reader reader(text, place_of(written));
        reader.next();  // COLLATE
        return edits.insert(reader.next().begin, quote_name(home->name) + ".");
    }
}

}  // namespace

void settle_types(session_context& session, ast tree, std::string_view text, text_edits& edits) {
    name_space names = session.names();
    names.catalog = &session.edit().now();
    walk(tree, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "CollateClause") return settle_collation(names, ast(&fields), text, edits);
        ast const type(&fields);
        if (kind == "FuncCall" && type.list("funcname").size() == 1 && type.location() >= 0) {
            if (auto const range = find_constructed_range(names, type.names("funcname")))
                edits.insert(static_cast<std::size_t>(type.location()), quote_name(range->schema_name) + ".");
        }
        auto const parts = kind == "typeName" ? type.names("names") : std::vector<std::string_view>();
        if (parts.size() != 1 || type.location() < 0) return;
        if (auto const built_in = find_built_in_type(names, {}, parts[0])) {
            if (is_yielding_type(*built_in)) edits.insert(static_cast<std::size_t>(type.location()), "pg_catalog.");
            return;
        }
        bool const is_array = parts[0].starts_with('_') && !find_made_type(names, {}, parts[0]);
        if (auto const known = (is_array ? find_element_type : find_made_type)(names, {}, parts[0]))
            edits.insert(static_cast<std::size_t>(type.location()), quote_name(known->schema_name) + ".");
    });
}

std::string settled_expression(session_context& session, std::string_view before, std::string const& expression,
                               std::string_view behind) {
    std::string const text = std::string(before) + expression + std::string(behind);
    parsed_script const script = parse(text);
    ast const query = script.statements().front().node;
    bind_context context = session.binding();
    context.names.catalog = &session.edit().now();
    text_edits edits;
    bound_statement bound;
    try {
        bound = sql::bind(query, text, context);
        settle_constants(bound, text, edits);
    } catch (error const&) {
        return expression;  // whoever binds it next says what is wrong
    }
    settle_operators(bound, text, edits);
    settle_sequences(session, query, text, edits);
    settle_types(session, query, text, edits);
    walk(query, [&](std::string_view kind, boost::json::value const& fields) {
        auto const names = ast(&fields).names("fields");
        if (kind != "ColumnRef" || names.size() < 2) return;
        auto const at = static_cast<std::size_t>(ast(&fields).location());
        edits.replace(at, last_part(text, at, names.size()) - at, "");
    });
    return edits.apply(text, before.size(), before.size() + expression.size());
}

void set_default_expression(session_context& session, schema::column_descriptor& column, ast expression,
                            std::string const& text) {
    column.sequence = 0;
    column.default_expression.clear();
    if (is_null_constant(expression)) {
        if (column.domain != 0) column.default_expression = "NULL";  // whatever the domain says
        return;
    }
    if (expression.is("FuncCall") && expression.names("funcname").back() == "nextval") {
        if (ast const name = name_of_sequence(expression)) return count_with(column, *sequence_called(session, name));
    }
    column.default_expression =
        settled_expression(session, "SELECT CAST((", text, ") AS " + format_type(session.names(), column.type) + ")");
}

void adopt_older_defaults(session_context& session) {
    schema::catalog const before = session.edit().now();
    for (auto const& [id, table] : before.tables()) {
        auto const home = before.schema(table->schema);
        if (!home || home->database != session.database) continue;
        schema::table_descriptor next = *table;
        bool changed = false;
        for (schema::column_descriptor& column : next.columns) {
            if (column.sequence != 0 || column.default_expression.find("nextval") == std::string::npos) continue;
            parsed_expression const parsed = parse_expression(column.default_expression);
            if (!parsed.root.is("FuncCall") || parsed.root.names("funcname").back() != "nextval") continue;
            ast const name = name_of_sequence(parsed.root);
            auto const counted = name ? find_sequence(session, name) : nullptr;
            if (!counted) continue;
            count_with(column, *counted);
            changed = true;
        }
        if (changed) session.edit().put(std::move(next));
    }
}

}  // namespace phantomdb::sql::ddl
