#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace phantomdb::sql::ddl {

namespace {

/// Whether it is CREATE RECURSIVE VIEW. The parse tree has the query that this is short for.
bool is_recursive(std::string_view text, std::size_t begin) {
    token_reader reader(text, begin);
    for (token t = reader.next(); !t.text.empty() && !t.is_word("view"); t = reader.next()) {
        if (t.is_word("recursive")) return true;
    }
    return false;
}

/// Returns the end of the token before the last WITH of a statement.
std::size_t end_before_check_option(std::string_view text, std::size_t begin) {
    std::size_t end = begin;
    token_reader reader(text, begin);
    token previous;
    for (token t = reader.next(); !t.text.empty(); previous = std::exchange(t, reader.next())) {
        if (t.is_word("with")) end = previous.end();
    }
    return end;
}

std::vector<schema::column_descriptor> columns_of(bound_statement const& bound) {
    std::vector<schema::column_descriptor> columns;
    for (result_column const& one : bound.columns) {
        schema::column_descriptor column;
        column.name = one.name;
        column.type = one.type.id == type_id::unknown ? sql_type{type_id::text, -1} : one.type;
        if (!bound.collations.empty()) column.collation = bound.collations[columns.size()];
        columns.push_back(std::move(column));
    }
    return columns;
}

schema::check_option check_option_of(ast option) {
    ast const argument = option["arg"];
    std::string const word(argument.is("TypeName") ? argument.names("names").back() : argument.text("sval"));
    if (boost::algorithm::to_lower_copy(word) == "local") return schema::check_option::local;
    if (boost::algorithm::to_lower_copy(word) == "cascaded") return schema::check_option::cascaded;
    throw error(errc::invalid_parameter_value, "invalid value for enum option \"check_option\": " + word)
        .with_detail(R"(Valid values are "local" and "cascaded".)");
}

}  // namespace

void apply_view_options(schema::view_descriptor& view, ast_list options, bool sets) {
    for (ast option : options) {
        std::string_view const what = option.text("defname");
        if (what == "check_option") view.checks_rows = sets ? check_option_of(option) : schema::check_option::none;
        else if (what == "security_barrier") view.security_barrier = sets && option_flag(option);
        else if (what == "security_invoker") view.security_invoker = sets && option_flag(option);
        else throw error(errc::invalid_parameter_value, "unrecognized parameter \"" + std::string(what) + "\"");
    }
}

void put_view(session_context& session, schema::view_descriptor const& view) {
    session.edit().put(view);
    if (view.checks_rows == schema::check_option::none) return;
    bind_context context = session.binding();
    context.names.role = 0;
    context.ignores_view_triggers = !view.triggers.empty();
    parsed_script const trial = parse("DELETE FROM " + quote_name(view.schema_name) + "." + quote_name(view.name));
    try {
        sql::bind(trial.statements().front().node, {}, context);
    } catch (error const& obstacle) {
        if (obstacle.code == errc::query_canceled) throw;
        throw error(errc::feature_not_supported, "WITH CHECK OPTION is supported only on automatically updatable views")
            .with_hint(obstacle.detail);
    }
}

text_edits settling_edits(session_context& session, bound_statement const& bound, ast query, std::string_view text) {
    text_edits edits;
    settle_names(bound, text, edits);
    settle_constants(bound, text, edits);
    settle_operators(bound, text, edits);
    settle_sequences(session, query, text, edits);
    settle_types(session, query, text, edits);
    return edits;
}

std::vector<schema::column_descriptor> columns_with_domains(session_context& session,
                                                            schema::view_descriptor const& view) {
    std::vector<schema::column_descriptor> columns = view.columns;
    if (view.id < schema::first_user_id) return columns;
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = context.marks_base_types = true;
    parsed_script const script = parse(view.query);
    auto const domains =
        domains_of_result(sql::bind(script.statements().front().node, script.text(), context), session.catalog());
    for (std::size_t i = 0; i < std::min(columns.size(), domains.size()); ++i) columns[i].domain = domains[i];
    return columns;
}

std::string without_natural_joins(session_context& session, std::string const& query) {
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = context.notes_names = true;
    parsed_script const script = parse(query);
    text_edits edits;
    settle_natural_joins(sql::bind(script.statements().front().node, script.text(), context), script.text(), edits);
    return edits.apply(script.text(), 0, script.text().size());
}

std::string create_view(session_context& session, prepared_statement const& prepared) {
    ast node = prepared.node();
    std::string_view text = prepared.text();
    auto name = name_of(node["view"]);
    auto source = inner_statement(prepared, node["query"]);
    bind_context context = session.binding();
    context.notes_names = true;
    bound_statement bound = sql::bind(source->node(), text, context);
    auto const changes = [](query::relation const& r) {
        using enum query::relation_kind;
        return r.kind == insert || r.kind == update || r.kind == erase;
    };
    if (std::ranges::any_of(bound.query.relations, changes)) {
        throw error(errc::feature_not_supported, "views must not contain data-modifying statements in WITH");
    }
    if (!bound.parameters.empty()) throw error(errc::undefined_parameter, "there is no parameter $1");

    schema::catalog_edit& edit = session.edit();
    follow_temporary_relations(session, name, node["query"]);
    auto const& place = schema_for(session, name, text);
    schema::view_descriptor view;
    apply_view_options(view, node.list("options"), true);
    std::size_t end = prepared.parsed->end;
    if (std::string_view const option = node.text("withCheckOption"); option != "NO_CHECK_OPTION") {
        if (view.checks_rows != schema::check_option::none)
            throw error(errc::invalid_parameter_value, "parameter \"check_option\" specified more than once");
        view.checks_rows =
            option == "LOCAL_CHECK_OPTION" ? schema::check_option::local : schema::check_option::cascaded;
        end = end_before_check_option(text.substr(0, end), prepared.parsed->begin);
    }
    auto found = edit.now().find_relation(place.id, name.name);
    bool replaces = found && found->type == schema::relation_type::view && node.flag("replace");
    if (!replaces) place_for(session, name);
    if (found && !replaces) throw error(errc::duplicate_table, "relation \"" + name.name + "\" already exists");

    std::size_t begin = after_word(text, static_cast<std::size_t>(std::max<std::int64_t>(name.location, 0)), "as");
    bool const recursive = is_recursive(text, prepared.parsed->begin);
    view.query = settling_edits(session, bound, node["query"], text).apply(text, begin, end);
    view.columns = columns_of(bound);
    auto const domains = exact_domains_of_result(bound, source->node(), text, context);
    for (std::size_t i = 0; i < domains.size(); ++i) view.columns[i].domain = domains[i];
    ast_list aliases = node.list("aliases");
    if (aliases.size() > view.columns.size()) {
        throw error(errc::syntax_error, "CREATE VIEW specifies more column names than columns");
    }
    for (std::size_t i = 0; i < aliases.size(); ++i) view.columns[i].name = aliases[i].text("sval");
    for (std::size_t i = 0; i < view.columns.size(); ++i) {
        for (std::size_t j = 0; j < i; ++j) {
            if (view.columns[i].name == view.columns[j].name) {
                throw error(errc::duplicate_column, "column \"" + view.columns[i].name + "\" specified more than once");
            }
        }
    }
    if (recursive) {
        std::string columns;
        for (auto const& column : view.columns) columns += (columns.empty() ? "" : ", ") + quote_name(column.name);
        view.query = "WITH RECURSIVE " + quote_name(name.name) + " (" + columns + ") AS (" + view.query + ") SELECT " +
                     columns + " FROM " + quote_name(name.name);
    }
    if (std::ranges::count(bound.names, noted_name::kind::natural, &noted_name::what) > 0)
        view.query = without_natural_joins(session, view.query);
    view.uses = referenced_relations(session, node["query"]);
    view.schema = place.id;
    view.schema_name = place.name;
    view.name = name.name;
    if (replaces) {
        auto before = edit.now().view(found->id);
        require_relation_owner(session, *found);
        view.access = before->access;
        view.id = before->id;
        view.comment = before->comment;
        view.triggers = before->triggers;
        if (view.columns.size() < before->columns.size()) {
            throw error(errc::invalid_table_definition, "cannot drop columns from view");
        }
        for (std::size_t i = 0; i < before->columns.size(); ++i) {
            if (before->columns[i].name != view.columns[i].name) {
                throw error(errc::invalid_table_definition, "cannot change name of view column \"" +
                                                                before->columns[i].name + "\" to \"" +
                                                                view.columns[i].name + "\"")
                    .with_hint("Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead.");
            }
            if (!(before->columns[i].type == view.columns[i].type)) {
                throw error(errc::invalid_table_definition,
                            "cannot change data type of view column \"" + before->columns[i].name + "\" from " +
                                format_type(before->columns[i].type) + " to " + format_type(view.columns[i].type));
            }
        }
    } else {
        view.id = session.new_id();
        view.access = new_access(session, 'r', place.id);
    }
    std::size_t const old_columns = replaces ? edit.now().view(view.id)->columns.size() : 0;
    for (std::size_t i = old_columns; i < view.columns.size(); ++i)
        require_type_usage(session, view.columns[i].type, view.columns[i].domain);
    for (auto const& column : view.columns) require_storable(session, column, schema::row_type_id(view.id));
    put_view(session, view);
    return "CREATE VIEW";
}

namespace {

/// Whether a relation stands in a NATURAL JOIN itself, rather than in a subquery there.
bool joins_by_nature(ast query, std::string_view relation) {
    auto const stands_in = [&](auto const& self, ast item) -> bool {
        if (item.is("JoinExpr")) return self(self, item["larg"]) || self(self, item["rarg"]);
        return item.is("RangeVar") && item.text("relname") == relation;
    };
    bool found = false;
    walk(query, [&](std::string_view kind, boost::json::value const& node) {
        ast const join(&node);
        found = found || (kind == "JoinExpr" && join.flag("isNatural") &&
                          (stands_in(stands_in, join["larg"]) || stands_in(stands_in, join["rarg"])));
    });
    return found;
}

/// Where a query's text names a relation in FROM.
struct mention {
    std::size_t begin, end;         ///< of the name
    bool has_alias = false;         ///< which ends at `alias_end`
    std::size_t alias_end = 0;      ///< with the names of its columns, where it has any
    std::vector<token> columns{};   ///< these
    std::size_t columns_begin = 0;  ///< their opening parenthesis; without any, where it would be
};

mention mention_at(std::string_view text, ast range) {
    token_reader reader(text, static_cast<std::size_t>(range.location()));
    token last = reader.next();
    mention made{last.begin, last.end()};
    token next = reader.next();
    for (; next.is('.'); next = reader.next()) last = reader.next();
    if (next.is('*')) last = next, next = reader.next();
    made.end = made.alias_end = made.columns_begin = last.end();
    if (!range.has("alias")) return made;
    made.has_alias = true;
    if (next.is_word("as")) next = reader.next();
    made.alias_end = made.columns_begin = next.end();
    if (range["alias"].list("colnames").empty()) return made;
    made.columns_begin = reader.next().begin;
    do {
        made.columns.push_back(reader.next());
        next = reader.next();
    } while (next.is(','));
    made.alias_end = next.end();
    return made;
}

/// Where the query of a view names a relation, and with `noted` what else binding says of it.
std::vector<mention> mentions_of(session_context& session, parsed_script const& script, new_name const& relation,
                                 std::vector<noted_name>& noted) {
    bind_context context = session.binding();
    context.names.role = 0;  // whoever asks, views may read what they read
    context.is_definition = true;
    std::vector<new_name> const wanted{relation};
    context.new_names = &wanted;
    ast const query = script.statements().front().node;
    noted = sql::bind(query, script.text(), context).names;
    std::vector<mention> found;
    walk(query, [&](std::string_view kind, boost::json::value const& fields) {
        ast const range(&fields);
        bool const is_named = kind == "RangeVar" && std::ranges::any_of(noted, [&](noted_name const& name) {
                                  return name.what == noted_name::kind::relation && name.location == range.location();
                              });
        if (is_named) found.push_back(mention_at(script.text(), range));
    });
    return found;
}

/// A name that nothing in FROM has.
std::string free_alias(ast query, std::string const& name) {
    std::set<std::string, std::less<>> taken;
    walk(query, [&](std::string_view, boost::json::value const& fields) {
        ast const range(&fields);
        for (auto const word : {range.text("relname"), range["alias"].text("aliasname")}) taken.emplace(word);
    });
    for (int number = 1;; ++number) {
        std::string made = name + "_" + std::to_string(number);
        if (!taken.contains(made)) return made;
    }
}

/// The query of a view, where names cannot be changed one by one: each relation gets an alias that has its old columns. With `apart`
/// that is a new one, for tables that would have the same.
std::string query_around(session_context& session, schema::catalog const& before, std::vector<new_name> const& names,
                         parsed_script const& script, bool apart) {
    text_edits edits;
    std::set<schema::object_id> done;
    for (new_name const& one : names) {
        if (!done.insert(one.relation).second) continue;
        auto const table = before.table(one.relation);
        auto const view = before.view(one.relation);
        std::string const name = table ? table->name : view->name;
        std::string const alias = quote_name(apart ? free_alias(script.statements().front().node, name) : name);
        std::string written = quote_name(table ? table->schema_name : view->schema_name) + "." + quote_name(name);
        bool columns_change = false;
        for (new_name const& each : names) {
            if (each.relation != one.relation) continue;
            if (each.column.empty()) written = each.text;
            else columns_change = true;
        }
        std::vector<noted_name> noted;
        for (mention const& at : mentions_of(session, script, {one.relation, {}, {}, alias}, noted)) {
            std::string list;
            std::size_t count = 0;
            for (auto const& column : table ? table->columns : view->columns) {
                if (column.dropped) continue;
                list += (list.empty() ? " (" : ", ") +
                        (count < at.columns.size() ? std::string(at.columns[count].text) : quote_name(column.name));
                ++count;
            }
            std::string const columns = columns_change ? list + ")" : "";
            edits.replace(at.begin, at.end - at.begin, written + (at.has_alias ? "" : " AS " + alias + columns));
            if (at.has_alias && columns_change)
                edits.replace(at.columns_begin, at.alias_end - at.columns_begin, columns);
        }
        for (noted_name const& reference : noted) {
            if (reference.what != noted_name::kind::qualifier) continue;
            token_reader reader(script.text(), static_cast<std::size_t>(reference.location));
            std::size_t const begin = reader.next().begin;
            token last = reader.next();
            for (token next = last; next.is('.'); next = reader.next()) last = reader.next();
            edits.replace(begin, last.begin - begin, reference.text + ".");
        }
    }
    return edits.apply(script.text(), 0, script.text().size());
}

}  // namespace

renamed_views rename_in_views(session_context& session, std::vector<new_name> const& names) {
    schema::catalog const before = session.edit().now();
    std::set<schema::object_id> views;
    for (new_name const& one : names) {
        for (schema::object_id id : views_over(before, one.relation)) views.insert(id);
    }
    renamed_views otherwise;
    std::vector<schema::view_descriptor> renamed;  // all as the old names have it, before any changes
    for (schema::object_id id : views) {
        schema::view_descriptor view = *before.view(id);
        parsed_script const script = parse(view.query);
        ast const query = script.statements().front().node;
        for (bool const apart : {false, true})
            otherwise[id].push_back(query_around(session, before, names, script, apart));
        // Which columns a NATURAL JOIN joins by depends on their names.
        bool const decides_join = std::ranges::any_of(names, [&](new_name const& one) {
            if (one.column.empty()) return false;
            auto const table = before.table(one.relation);
            return joins_by_nature(query, table ? table->name : before.view(one.relation)->name);
        });
        if (decides_join) {
            view.query = otherwise[id].front();
        } else {
            bind_context context = session.binding();
            context.names.role = 0;  // whoever asks, views may read what they read
            context.is_definition = true;
            context.new_names = &names;
            text_edits edits;
            rename_in_text(sql::bind(query, script.text(), context), query, script.text(), edits);
            view.query = edits.apply(script.text(), 0, script.text().size());
        }
        renamed.push_back(std::move(view));
    }
    for (schema::view_descriptor& view : renamed) session.edit().put(std::move(view));
    for (new_name const& one : names) {
        if (one.column.empty()) rename_row_type(session, one.relation, one.text);
    }
    return otherwise;
}

void forget_column_in_views(session_context& session, schema::table_descriptor const& table, std::int16_t ordinal) {
    std::size_t place = 0;  // in a list of names for the table's columns
    for (std::int16_t i = 0; i < ordinal; ++i) place += table.columns[static_cast<std::size_t>(i)].dropped ? 0 : 1;
    std::vector<schema::view_descriptor> changed;
    for (schema::object_id id : views_over(session.edit().now(), table.id)) {
        schema::view_descriptor view = *session.edit().now().view(id);
        parsed_script const script = parse(view.query);
        text_edits edits;
        std::vector<noted_name> noted;
        std::vector<mention> mentions;
        try {
            mentions = mentions_of(session, script, {table.id, {}, {}}, noted);
        } catch (error const&) {  // whoever reads the view next says what is wrong
            continue;
        }
        for (mention const& at : mentions) {
            if (place >= at.columns.size()) continue;
            bool const is_last = place + 1 == at.columns.size();
            if (at.columns.size() == 1) {
                edits.replace(at.columns_begin, at.alias_end - at.columns_begin, "");
            } else {
                std::size_t const begin = is_last ? at.columns[place - 1].end() : at.columns[place].begin;
                std::size_t const end = is_last ? at.columns[place].end() : at.columns[place + 1].begin;
                edits.replace(begin, end - begin, "");
            }
        }
        view.query = edits.apply(script.text(), 0, script.text().size());
        changed.push_back(std::move(view));
    }
    for (schema::view_descriptor& view : changed) session.edit().put(std::move(view));
}

namespace {

/// Whether a view still gives what it gave.
bool is_as_before(session_context& session, schema::view_descriptor const& view) {
    bind_context context = session.binding();
    context.names.role = 0;  // whoever asks, views may read what they read
    context.is_definition = true;
    try {
        parsed_script const script = parse(view.query);
        auto const columns = columns_of(sql::bind(script.statements().front().node, script.text(), context));
        return std::ranges::equal(columns, view.columns, {}, &schema::column_descriptor::type,
                                  &schema::column_descriptor::type);
    } catch (error const&) {
        return false;
    }
}

}  // namespace

void check_views_over(session_context& session, schema::object_id relation, std::string_view action,
                      renamed_views const& otherwise) {
    for (schema::object_id id : views_over(session.edit().now(), relation)) {
        schema::view_descriptor view = *session.edit().now().view(id);
        bool same = is_as_before(session, view);
        auto const others = otherwise.find(id);
        for (std::size_t i = 0; !same && others != otherwise.end() && i < others->second.size(); ++i) {
            view.query = others->second[i];
            same = is_as_before(session, view);
            if (same) session.edit().put(view);
        }
        if (!same) {
            throw error(errc::dependent_objects_still_exist,
                        "cannot " + std::string(action) + " because other objects depend on it")
                .with_detail(dropping(session).description({object_kind::view, id, {}}) + " depends on it")
                .with_hint("Drop the view first, and create it again afterwards.");
        }
        check_views_over(session, id, action, otherwise);
    }
}

}  // namespace phantomdb::sql::ddl
