/// @file Implements types made by CREATE TYPE … AS ENUM.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>
#include <limits>

namespace phantomdb::sql {

namespace ddl {

namespace {

constexpr std::int64_t label_distance = 65'536;

void check_label(std::string const& label) {
    if (label.size() <= 63) return;
    throw error(errc::invalid_name, "invalid enum label \"" + label + "\"")
        .with_detail("Labels must be 63 bytes or less.");
}

error no_such_label(std::string const& label) {
    return {errc::invalid_parameter_value, "\"" + label + "\" is not an existing enum label"};
}

/// The names of a catalog's labels, but for one type, whose are `labels`.
class newer_labels final : public object_names {
public:
    newer_labels(schema::catalog const& catalog, schema::object_id type, enum_type const& labels)
        : others_(catalog), type_(type), labels_(labels) {}
    std::uint32_t find(type_id type, std::string_view name) const override { return others_.find(type, name); }
    void append(std::string& out, type_id type, std::uint32_t id) const override { others_.append(out, type, id); }
    enum_type const* find_enum(std::uint32_t id) const override {
        return id == type_ ? &labels_ : others_.find_enum(id);
    }
    std::shared_ptr<record_type const> find_record(std::uint32_t id) const override { return others_.find_record(id); }

private:
    schema::catalog_enums others_;
    schema::object_id type_;
    enum_type const& labels_;
};

/// Writes the labels that `next`, a type before it changes, has from then on into rules of tables and queries of views.
void rename_in_texts(session_context& session, schema::type_descriptor const& next) {
    schema::catalog const before = session.edit().now();
    catalog_enums const old_names(before);
    newer_labels const new_names(before, next.id, next.labels);
    format_settings as_it_was, as_it_is;
    as_it_was.names = &old_names;
    as_it_is.names = &new_names;
    auto const renamed = [&](std::string_view ahead, std::string const& expression, std::string_view behind) {
        std::string const text = std::string(ahead) + expression + std::string(behind);
        parsed_script const script = parse(text);
        bind_context context = session.binding();
        context.names.catalog = &before;
        context.names.role = 0;  // whoever asks, definitions may name what they name
        context.is_definition = true;
        bound_statement bound;
        try {
            bound = sql::bind(script.statements().front().node, text, context);
        } catch (error const&) {
            return expression;  // whoever binds it next says what is wrong
        }
        query::query_view const q = bound.query.view();
        text_edits edits;
        for (std::size_t i = 0; i < bound.literal_sources.size(); ++i) {
            literal_source const& source = bound.literal_sources[i];
            query::literal const& read = q.literals[i];
            bool const is_label =
                holds_records(read.type.id) ||
                (is_catalog_type(read.type.id) && static_cast<schema::object_id>(read.type.modifier) == next.id);
            if (!is_label || read.null || source.how != literal_source::step::read || source.from < 0) continue;
            literal_source const& token = bound.literal_sources[static_cast<std::size_t>(source.from)];
            if (token.how != literal_source::step::token || token.location < 0) continue;
            datum const value = query::datum_of(q, read);
            std::string const now = to_text(read.type, value, as_it_is);
            if (now == to_text(read.type, value, as_it_was)) continue;
            auto const at = static_cast<std::size_t>(token.location);
            edits.replace(at, constant_size(text, at), quote_text(now));
        }
        return edits.apply(text, ahead.size(), ahead.size() + expression.size());
    };
    auto const may_name_label = [](std::string const& text) { return text.find_first_of("'$") != text.npos; };
    auto const is_ours = [&](schema::object_id id, schema::object_id schema) {
        auto const home = id >= schema::first_user_id ? before.schema(schema) : nullptr;
        return home && home->database == session.database;
    };
    for (auto const& [id, table] : before.tables()) {
        if (!is_ours(id, table->schema)) continue;
        schema::table_descriptor changed = *table;
        std::string const behind = ") FROM ONLY " + quote_name(table->schema_name) + "." + quote_name(table->name);
        bool has_type = false;
        for (auto& column : changed.columns) {
            if (column.dropped) continue;
            has_type = has_type || (is_catalog_type(column.type.id) &&
                                    static_cast<schema::object_id>(column.type.modifier) == next.id);
            if (!may_name_label(column.default_expression) || column.sequence != 0) continue;
            bool const generated = column.generated == schema::generation::always_stored;
            column.default_expression =
                generated ? renamed("SELECT (", column.default_expression, behind)
                          : renamed("SELECT CAST((", column.default_expression,
                                    ") AS " + format_type(session.names_in(before), column.type) + ")");
        }
        for (auto& check : changed.checks) {
            if (may_name_label(check.expression)) check.expression = renamed("SELECT (", check.expression, behind);
        }
        for (auto& trigger : changed.triggers) {
            if (!may_name_label(trigger.condition)) continue;
            trigger.condition =
                renamed("SELECT (", trigger.condition,
                        behind + " new, " + quote_name(table->schema_name) + "." + quote_name(table->name) + " old");
            has_type = true;
        }
        for (std::string* stored : index_texts(changed)) {
            if (!may_name_label(*stored)) continue;
            *stored = renamed("SELECT (", *stored, behind);
            has_type = true;
        }
        bool const is_same =
            std::ranges::equal(changed.columns, table->columns, {}, &schema::column_descriptor::default_expression,
                               &schema::column_descriptor::default_expression) &&
            std::ranges::equal(changed.checks, table->checks, {}, &schema::check_descriptor::expression,
                               &schema::check_descriptor::expression);
        // Tables with such columns also where nothing names the label: others may be about to.
        if (has_type || !is_same) session.edit().put(std::move(changed));
    }
    for (auto const& [id, type] : before.types()) {
        if (!type->domain || !is_ours(id, type->schema)) continue;
        schema::type_descriptor changed = *type;
        std::string const base = format_type(session.names_in(before), type->domain->value.type);
        std::string& default_expression = changed.domain->value.default_expression;
        if (may_name_label(default_expression))
            default_expression = renamed("SELECT CAST((", default_expression, ") AS " + base + ")");
        for (auto& check : changed.domain->checks) {
            if (may_name_label(check.expression))
                check.expression = renamed("SELECT (", check.expression, ddl::over_value(base));
        }
        session.edit().put(std::move(changed));
    }
    for (auto const& [id, view] : before.views()) {
        if (!is_ours(id, view->schema) || !may_name_label(view->query)) continue;
        schema::view_descriptor changed = *view;
        changed.query = renamed({}, view->query, {});
        if (changed.query != view->query) session.edit().put(std::move(changed));
    }
}

/// The number of a new label at `place`, between its neighbours.
std::int32_t number_between(std::vector<enum_type::label> const& labels, std::size_t place) {
    std::int64_t const below = place == 0 ? labels.front().value - 2 * label_distance : labels[place - 1].value;
    std::int64_t const above = place == labels.size() ? below + 2 * label_distance : labels[place].value;
    std::int64_t const middle = below + (above - below) / 2;
    bool const fits = middle != below && middle >= std::numeric_limits<std::int32_t>::min() &&
                      middle <= std::numeric_limits<std::int32_t>::max();
    if (fits) return static_cast<std::int32_t>(middle);
    throw error(errc::program_limit_exceeded, "no more labels can be added at this position")
        .with_hint("Create a new type with all labels, and change the columns to it.");
}

}  // namespace

void refuse_taken_type(session_context& session, schema::object_id schema, std::string const& name) {
    schema::catalog const& now = session.edit().now();
    if (!now.find_type(schema, name) && !now.find_relation(schema, name)) return;
    throw error(errc::duplicate_object, "type \"" + name + "\" already exists");
}

std::shared_ptr<schema::type_descriptor const> made_type_named(session_context& session, ast_list parts) {
    written_name const name = name_of(parts);
    session.edit();
    name_space const names = session.names();
    if (auto found = find_made_type(names, name.schema, name.name)) {
        if (!schema::is_row_type(found->id)) return found;
        throw error(errc::wrong_object_type, shown_name(names, *found) + " is a table's row type")
            .with_hint("Use ALTER TABLE or DROP TABLE instead.");
    }
    if (!name.schema.empty() && !names.find_schema(name.schema))
        throw error(errc::invalid_schema_name, "schema \"" + name.schema + "\" does not exist");
    if (find_type(name.name) && (name.schema.empty() || name.schema == "pg_catalog")) return nullptr;
    throw error(errc::undefined_object, "type \"" + name.text() + "\" does not exist");
}

std::shared_ptr<schema::type_descriptor const> type_named(session_context& session, ast_list parts, bool to_drop) {
    auto found = made_type_named(session, parts);
    if (!found) throw error(errc::insufficient_privilege, "must be owner of type " + name_of(parts).name);
    name_space const names = session.names();
    schema::catalog const& now = *names.catalog;
    if (acts_for(now, session.role, owner_of(now, *found))) return found;
    if (to_drop && owns(now, session.role, guarded_object_of(now, *now.schema(found->schema)))) return found;
    throw error(errc::insufficient_privilege, "must be owner of type " + shown_name(names, *found));
}

std::string create_enum(session_context& session, ast node, std::string_view text) {
    written_name const name = name_of(node.list("typeName"));
    session.edit();
    auto const& place = schema_for(session, name, text);
    refuse_system_objects(place.id, name.name);
    refuse_taken_type(session, place.id, name.name);
    schema::type_descriptor made;
    made.access = new_access(session, 'T', place.id);
    made.schema = place.id;
    made.schema_name = place.name;
    made.labels.name = name.name;
    ast_list const written = node.list("vals");
    std::int64_t const most = std::numeric_limits<std::int32_t>::max();
    std::int64_t const distance = std::min(label_distance, most / (static_cast<std::int64_t>(written.size()) + 1));
    for (ast one : written) {
        std::string const label(one.text("sval"));
        check_label(label);
        if (made.labels.find(label)) {
            throw error(errc::unique_violation,
                        "duplicate key value violates unique constraint \"pg_enum_typid_label_index\"")
                .with_detail("The label \"" + label + "\" appears twice.");
        }
        auto const number = static_cast<std::int64_t>(made.labels.labels.size()) * distance;
        made.labels.labels.push_back({static_cast<std::int32_t>(number), label});
    }
    made.id = session.new_id(2);  // its own and that of its array
    session.edit().put(std::move(made));
    return "CREATE TYPE";
}

std::string alter_enum(session_context& session, ast node) {
    schema::type_descriptor next = *type_named(session, node.list("typeName"));
    if (next.domain || next.attributes || next.range)
        throw error(errc::wrong_object_type, "\"" + next.labels.name + "\" is not an enum");
    auto& labels = next.labels.labels;
    auto const place_of = [&](std::string const& label) {
        return static_cast<std::size_t>(std::ranges::find(labels, label, &enum_type::label::name) - labels.begin());
    };
    std::string const old(node.text("oldVal")), label(node.text("newVal")), neighbour(node.text("newValNeighbor"));
    check_label(label);
    bool const taken = place_of(label) != labels.size();
    if (node.has("oldVal")) {
        std::size_t const place = place_of(old);
        if (place == labels.size()) throw no_such_label(old);
        if (taken) throw error(errc::duplicate_object, "enum label \"" + label + "\" already exists");
        labels[place].name = label;
        rename_in_texts(session, next);
    } else if (taken) {
        if (!node.flag("skipIfNewValExists"))
            throw error(errc::duplicate_object, "enum label \"" + label + "\" already exists");
        session.note(severity::notice, errc::duplicate_object, "enum label \"" + label + "\" already exists, skipping");
        return "ALTER TYPE";
    } else {
        std::size_t place = labels.size();
        if (node.has("newValNeighbor")) {
            place = place_of(neighbour);
            if (place == labels.size()) throw no_such_label(neighbour);
            if (node.flag("newValIsAfter")) ++place;
        }
        std::int32_t const number = labels.empty() ? 0 : number_between(labels, place);
        labels.insert(labels.begin() + static_cast<std::ptrdiff_t>(place), {number, label});
    }
    session.edit().put(std::move(next));
    return "ALTER TYPE";
}

namespace {

/// `text`, a query or an expression behind SELECT, with other names for a type.
std::string with_type_renamed(name_space const& names, schema::type_descriptor const& from,
                              schema::type_descriptor const& to, std::string const& text) {
    if (text.find(from.labels.name) == std::string::npos) return text;
    parsed_script const script = parse(text);
    text_edits edits;
    walk(script.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        auto const parts = possible_type_name(from, kind, ast(&fields));
        if (parts.empty() || parts.back() != from.labels.name || ast(&fields).location() < 0) return;
        std::string_view const schema = parts.size() > 1 ? parts[parts.size() - 2] : std::string_view();
        bool const is_meant = schema.empty() ? !find_type(parts.back()) : schema == from.schema_name;
        auto const found = find_made_type(names, schema, parts.back());
        if (!is_meant || (found && found->id != from.id)) return;
        token_reader reader(text, static_cast<std::size_t>(ast(&fields).location()));
        token const first = reader.next();
        token last = first;
        for (token t = reader.next(); t.is('.'); t = reader.next()) last = reader.next();
        bool const needs_schema = !schema.empty() || to.schema != from.schema;
        edits.replace(first.begin, last.end() - first.begin,
                      (needs_schema ? quote_name(to.schema_name) + "." : "") + quote_name(to.labels.name));
    });
    return edits.apply(text, 0, text.size());
}

}  // namespace

void rename_type_in_texts(session_context& session, schema::type_descriptor const& from,
                          schema::type_descriptor const& to) {
    schema::catalog const before = session.edit().now();
    name_space const names = session.names_in(before);
    constexpr std::string_view select = "SELECT ";
    auto const renamed = [&](std::string& expression) {
        if (expression.empty()) return false;
        std::string const text = std::string(select) + expression;
        std::string const next = with_type_renamed(names, from, to, text);
        if (next == text) return false;
        expression = next.substr(select.size());
        return true;
    };
    for (auto const& [id, table] : before.tables()) {
        auto const home = id >= schema::first_user_id ? before.schema(table->schema) : nullptr;
        if (!home || home->database != session.database) continue;
        schema::table_descriptor next = *table;
        bool changed = false;
        for (auto& column : next.columns) changed |= !column.dropped && renamed(column.default_expression);
        for (auto& check : next.checks) changed |= renamed(check.expression);
        for (auto& trigger : next.triggers) changed |= renamed(trigger.condition);
        for (std::string* stored : index_texts(next)) changed |= renamed(*stored);
        if (changed) session.edit().put(std::move(next));
    }
    for (auto const& [id, view] : before.views()) {
        auto const home = id >= schema::first_user_id ? before.schema(view->schema) : nullptr;
        if (!home || home->database != session.database) continue;
        schema::view_descriptor next = *view;
        next.query = with_type_renamed(names, from, to, view->query);
        if (next.query != view->query) session.edit().put(std::move(next));
    }
    for (auto const& [id, type] : before.types()) {
        auto const home = type->domain ? before.schema(type->schema) : nullptr;
        if (!home || home->database != session.database || id == from.id) continue;
        schema::type_descriptor next = *type;
        bool changed = renamed(next.domain->value.default_expression);
        for (auto& check : next.domain->checks) changed |= renamed(check.expression);
        if (changed) session.edit().put(std::move(next));
    }
}

std::string rename_type(session_context& session, ast_list parts, std::string to) {
    schema::type_descriptor next = *type_named(session, parts);
    refuse_taken_type(session, next.schema, to);
    schema::type_descriptor const before = next;
    next.labels.name = std::move(to);
    rename_type_in_texts(session, before, next);
    session.edit().put(std::move(next));
    if (before.domain) copy_domain_to_tables(session, before.id);
    return "ALTER TYPE";
}

std::string move_type(session_context& session, ast_list parts, std::string_view schema) {
    schema::type_descriptor next = *type_named(session, parts);
    auto const* const place = session.names().find_schema(schema);
    if (!place) throw error(errc::invalid_schema_name, "schema \"" + std::string(schema) + "\" does not exist");
    schema::catalog const& now = session.edit().now();
    require_any_right(now, session.role, guarded_object_of(now, *place), schema::rights::create);
    refuse_system_objects(place->id, next.labels.name);
    refuse_taken_type(session, place->id, next.labels.name);
    schema::type_descriptor const before = next;
    next.schema = place->id;
    next.schema_name = place->name;
    rename_type_in_texts(session, before, next);
    session.edit().put(std::move(next));
    return "ALTER TYPE";
}

void comment_on_type(session_context& session, ast_list parts, std::string comment) {
    schema::type_descriptor next = *type_named(session, parts);
    next.comment = std::move(comment);
    session.edit().put(std::move(next));
}

}  // namespace ddl
}  // namespace phantomdb::sql
