/// @file Defines how objects of the catalog are written as SQL: what pg_get_indexdef and its like give.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/table_parts.hpp>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

using schema::derived_id;

inline std::string column_list(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns) {
    std::string list;
    for (std::int16_t column : columns) {
        list += (list.empty() ? "" : ", ") + quote_name(table.columns[static_cast<std::size_t>(column)].name);
    }
    return list;
}

inline std::vector<std::int16_t> columns_of(schema::index_descriptor const& index) {
    std::vector<std::int16_t> columns;
    for (auto const& key : index.keys) columns.push_back(key.column);
    return columns;
}

/// How definitions that are kept as text name a sequence, whatever it is called.
inline std::string sequence_in_text(schema::object_id sequence) { return "'" + std::to_string(sequence) + "'::oid"; }

/// The text of a rule or view as shown: types that can be meant by their names alone have no schema, and relations have their names.
inline std::string rule_text(schema::catalog const& catalog, std::string const& text,
                             std::function<bool(schema::object_id schema)> const& is_visible) {
    if (text.find('.') == text.npos && text.find("'::") == text.npos) return text;
    auto const is_shown_alone = [&](std::string_view schema, std::string_view name) {
        std::size_t same = 0;
        bool found = false;
        for (auto const& [id, type] : catalog.types()) {
            if (!is_visible(type->schema) || quote_name(type->labels.name) != name) continue;
            ++same;
            found = found || quote_name(type->schema_name) == schema;
        }
        return found && same == 1;
    };
    auto const name_of = [&](schema::object_id id) {
        auto const shown = [&](auto const& relation) {
            return (is_visible(relation->schema) ? "" : quote_name(relation->schema_name) + ".") +
                   quote_name(relation->name);
        };
        if (auto const table = catalog.table(id)) return shown(table);
        if (auto const view = catalog.view(id)) return shown(view);
        if (auto const sequence = catalog.sequence(id)) return shown(sequence);
        if (auto const schema = catalog.schema(id)) return quote_name(schema->name);
        if (auto const role = catalog.role(id)) return quote_name(role->name);
        if (std::string name = text_search_name(catalog, id, is_visible); !name.empty()) return name;
        bool const is_array = catalog.type(id) == nullptr;
        if (auto const type = catalog.type(is_array ? id - 1 : id)) {
            return (is_visible(type->schema) ? "" : quote_name(type->schema_name) + ".") +
                   quote_name(type->labels.name) + (is_array ? "[]" : "");
        }
        return std::string();
    };
    std::vector<token> tokens;
    token_reader reader(text);
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) tokens.push_back(t);
    auto const is_cast = [&](std::size_t at, std::string_view type) {
        return at + 2 < tokens.size() && tokens[at].is(':') && tokens[at + 1].is(':') && tokens[at + 2].is_word(type);
    };
    std::string made;
    std::size_t from = 0;
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        // schema . type, where a type can stand: behind :: and AS, and in front of a constant
        bool const has_schema = i + 2 < tokens.size() && tokens[i + 1].is('.');
        auto const is_called = [&](auto const& entry) {
            return is_visible(entry.second->schema) && quote_name(entry.second->name) == tokens[i + 2].text &&
                   quote_name(catalog.schema(entry.second->schema)->name) == tokens[i].text;
        };
        if (has_schema && i + 3 < tokens.size() && tokens[i + 3].is('(')) {
            for (auto const& entry : catalog.all<schema::routine_descriptor>()) {
                if (!is_called(entry)) continue;
                made.append(text, from, tokens[i].begin - from);
                from = tokens[i + 2].begin;
                break;
            }
            if (from > tokens[i].begin) continue;
        }
        bool const is_type = has_schema && ((i > 0 && (tokens[i - 1].is(':') || tokens[i - 1].is_word("as"))) ||
                                            (i + 3 < tokens.size() && tokens[i + 3].text.starts_with('\'')));
        if (is_type && is_shown_alone(tokens[i].text, tokens[i + 2].text)) {
            made.append(text, from, tokens[i].begin - from);
            from = tokens[i + 2].begin;
        }
        // '16385'::regclass, and for sequences nextval('16385'::oid)
        bool const counts =
            i > 1 && tokens[i - 1].is('(') &&
            (tokens[i - 2].is_word("nextval") || tokens[i - 2].is_word("currval") || tokens[i - 2].is_word("setval"));
        if (!tokens[i].text.starts_with('\'')) continue;
        std::string_view as;
        for (std::string_view const type :
             {"regclass", "regtype", "regnamespace", "regrole", "regconfig", "regdictionary"}) {
            if (is_cast(i + 1, type)) as = type;
        }
        if (counts && is_cast(i + 1, "oid")) as = "regclass";
        if (as.empty()) continue;
        std::string_view const digits = tokens[i].text.substr(1, tokens[i].text.size() - 2);
        schema::object_id id = 0;
        auto const [end, fault] = std::from_chars(digits.data(), digits.data() + digits.size(), id);
        std::string const name = fault == std::errc() && end == digits.data() + digits.size() ? name_of(id) : "";
        if (name.empty()) continue;
        made.append(text, from, tokens[i].begin - from);
        made += quote_text(name) + "::" + std::string(as);
        i += is_cast(i + 4, as) ? 6 : 3;
        from = tokens[i].end();
    }
    return made.append(text, from);
}

inline std::string check_definition(schema::catalog const& catalog, schema::check_descriptor const& check,
                                    std::function<bool(schema::object_id schema)> const& is_visible) {
    return "CHECK ((" + rule_text(catalog, check.expression, is_visible) + "))" +
           (check.no_inherit ? " NO INHERIT" : "") + (check.validated ? "" : " NOT VALID");
}

inline std::string_view action_text(schema::referential_action action) {
    switch (action) {
        case schema::referential_action::restrict_: return "RESTRICT";
        case schema::referential_action::cascade: return "CASCADE";
        case schema::referential_action::set_null: return "SET NULL";
        case schema::referential_action::set_default: return "SET DEFAULT";
        case schema::referential_action::no_action: break;
    }
    return "NO ACTION";
}

inline std::string foreign_key_definition(schema::catalog const& catalog, schema::table_descriptor const& table,
                                          schema::foreign_key_descriptor const& key,
                                          std::function<bool(schema::object_id schema)> const& is_visible) {
    auto target = catalog.table(key.referenced_table);
    std::string name =
        (is_visible(target->schema) ? "" : quote_name(target->schema_name) + ".") + quote_name(target->name);
    std::string text = "FOREIGN KEY (" + column_list(table, key.columns) + ") REFERENCES " + name + "(" +
                       column_list(*target, key.referenced_columns) + ")";
    if (key.match_full) text += " MATCH FULL";
    if (key.on_update != schema::referential_action::no_action)
        text += " ON UPDATE " + std::string(action_text(key.on_update));
    if (key.on_delete != schema::referential_action::no_action)
        text += " ON DELETE " + std::string(action_text(key.on_delete));
    if (!key.cleared_columns.empty()) text += " (" + column_list(table, key.cleared_columns) + ")";
    if (key.deferrable) text += " DEFERRABLE";
    if (key.initially_deferred) text += " INITIALLY DEFERRED";
    if (!key.validated) text += " NOT VALID";
    return text;
}

/// Whether `text` is one literal in plain quotes and nothing else.
inline bool is_quoted(std::string_view text) {
    if (text.size() < 2 || text.front() != '\'' || text.back() != '\'') return false;
    text = text.substr(1, text.size() - 2);
    for (std::size_t at = 0; (at = text.find('\'', at)) != text.npos; at += 2) {
        if (text.substr(at, 2) != "''") return false;
    }
    return true;
}

/// A type in the text of an expression.
inline std::string type_text(schema::catalog const& catalog, sql_type type,
                             std::function<bool(schema::object_id schema)> const& is_visible) {
    if (!is_catalog_type(type.id)) return format_type({type.id});
    auto const entry = schema::describe_type(catalog, static_cast<schema::object_id>(type.modifier));
    if (!entry) return "???";
    return (is_visible(entry->schema) ? "" : quote_name(entry->schema_name) + ".") + quote_name(entry->labels.name) +
           (is_array(type.id) ? "[]" : "");
}

/// A column's default as shown: a serial column's names its sequence, a text in quotes its type.
inline std::string default_text(schema::catalog const& catalog, schema::column_descriptor const& column,
                                std::function<bool(schema::object_id schema)> const& is_visible) {
    if (column.sequence == 0) {
        std::string const text = rule_text(catalog, column.default_expression, is_visible);
        return is_quoted(text) ? text + "::" + type_text(catalog, column.type, is_visible) : text;
    }
    auto sequence = catalog.sequence(column.sequence);
    if (!sequence) return column.default_expression;
    std::string name =
        (is_visible(sequence->schema) ? "" : quote_name(sequence->schema_name) + ".") + quote_name(sequence->name);
    return "nextval(" + quote_text(name) + "::regclass)";
}

}  // namespace phantomdb::sql
