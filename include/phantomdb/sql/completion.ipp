#pragma once

#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/sql/completion.hpp>
#include <phantomdb/sql/completion/phrases.hpp>
#include <phantomdb/sql/completion/statement_outline.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql {
namespace completing {
namespace {

using exec::functions::detail::quoted_identifier;
using exec::functions::detail::quoted_literal;

/// A condition on pg_class `c` and pg_namespace `n`. It cannot fail, as a cast to regclass would for a name that is half typed.
std::string is_table_of(named_relation const& relation) {
    return "c.relname = " + quoted_literal(relation.table) + " AND " +
           (relation.schema.empty() ? "pg_catalog.pg_table_is_visible(c.oid)"
                                    : "n.nspname = " + quoted_literal(relation.schema));
}

constexpr char const* classes_with_schemas =
    " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace ";

/// A foreign key, seen from either of its tables.
struct table_link {
    std::string table, written_table;  ///< the other one: its name, and as SQL with a schema where needed
    std::vector<std::pair<std::string, std::string>> columns;  ///< the other table's, and this one's

    std::string condition(std::string const& other, std::string const& own, std::string const& conjunction) const {
        std::string text;
        for (auto const& [theirs, ours] : columns) {
            text += (text.empty() ? "" : conjunction) + quoted_identifier(other) + "." + quoted_identifier(theirs) +
                    " = " + quoted_identifier(own) + "." + quoted_identifier(ours);
        }
        return text;
    }
};

class word_finder {
public:
    word_finder(statement_outline const& outline, catalog_query const& ask, bool capitals)
        : outline_(outline), ask_(ask), capitals_(capitals), relations_(outline.relations()) {}

    std::vector<completion_word> find() && {
        offer_by_context();
        if (words_.empty() && !outline_.typed.empty()) offer_keywords(other_keywords);
        return std::move(words_);
    }

private:
    void offer_by_context() {
        for (phrase const& known : phrases) {
            if (!outline_.follows(known.before)) continue;
            offer_names(known.names);
            return offer_keywords(known.keywords);
        }
        int const here = outline_.here, open = outline_[here].group;
        loose_token const& before = outline_[here - 1];
        if (outline_[0].is("grant revoke") && before.is("to from")) return offer_names(completion_kind::role);
        if (outline_.expects_relation(here)) return offer_tables(before.is("join"));
        if (!outline_.qualifiers.empty()) return offer_qualified();
        bool const defines_columns = outline_[0].is("create") && open > 0 && outline_.clause_of(open).is("table");
        if ((before.is("as") && outline_[open - 1].is("cast")) ||
            (defines_columns && outline_.follows("(|, *") && !before.is("primary foreign")))
            return offer_names(completion_kind::type);
        if (defines_columns || before.is("as limit offset")) return;
        if (auto const* const table = before.is("( , set") ? table_of_column_list() : nullptr)
            return offer_columns(*table);
        if (!ends_operand(here - 1)) return offer_operands();
        for (phrase const& known : continuations) {
            if (outline_.clause_of(here).is(known.before)) offer_keywords(known.keywords);
        }
    }

    bool ends_operand(int index) const {
        loose_token const& token = outline_[index];
        if (token.is("*")) return outline_[index - 1].is("select distinct returning , . (");
        if (token.kind != loose_token::form::other) return token.is_name();
        return token.is(") ]") || token.text.find_first_of("0123456789'$") != std::string::npos;
    }

    /// Where only the columns of one table belong: `insert into t (`, `references t (`, `update t set`.
    named_relation const* table_of_column_list() const {
        int const open = outline_[outline_.here].group;
        for (named_relation const& relation : relations_) {
            if (outline_.clause_of(outline_.here).is("set")) return &relation;
            if (open == relation.place + (relation.schema.empty() ? 1 : 3) &&
                outline_[relation.place - 1].is("into copy references on"))
                return &relation;
        }
        return nullptr;
    }

    void offer(std::string_view name, std::string text, completion_kind kind, std::string detail = {}) {
        if (in_lower_case(name).starts_with(outline_.typed) && seen_.insert(text).second)
            words_.push_back({std::move(text), kind, std::move(detail)});
    }
    void offer_name(std::string const& name, completion_kind kind, std::string detail = {}) {
        if (!name.empty()) offer(name, quoted_identifier(name), kind, std::move(detail));
    }
    std::string keyword(std::string_view word) const {
        std::string text(word);
        for (char& c : text) c = capitals_ && c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
        return text;
    }
    void offer_keywords(std::string_view list, completion_kind kind = completion_kind::keyword) {
        if (!outline_.qualifiers.empty()) return;
        for (std::string_view const word : pieces_of(list, ',')) offer(word, keyword(word), kind);
    }

    /// The condition on the schema `n`: the one that is typed, or the search path.
    std::string in_schema(bool with_system) const {
        if (!outline_.qualifiers.empty()) return "n.nspname = " + quoted_literal(outline_.qualifiers.back());
        return std::string("n.nspname = ANY (pg_catalog.current_schemas(true))") +
               (with_system ? "" : " AND n.nspname <> 'pg_catalog'");
    }

    /// The select gives names, and whether they are the system's: `left` and `timestamp` need no quotes then.
    void offer_rows(completion_kind kind, std::string const& select) {
        for (auto const& row : ask_(select + " ORDER BY 1")) {
            if (row.size() > 1 && row[1] == "t") offer(row[0], row[0], kind);
            else offer_name(row.at(0), kind);
        }
    }

    void offer_classes(std::string const& kinds) {
        for (auto const& row : ask_(std::string("SELECT c.relname, c.relkind, n.nspname") + classes_with_schemas +
                                    "WHERE c.relkind IN (" + kinds + ") AND " +
                                    in_schema(outline_.typed.starts_with("pg")) + " ORDER BY 1")) {
            std::string const& kind = row.at(1);
            offer_name(row[0],
                       kind == "i"                  ? completion_kind::index
                       : kind == "S"                ? completion_kind::sequence
                       : kind == "v" || kind == "m" ? completion_kind::view
                                                    : completion_kind::table,
                       row.at(2));
        }
    }

    void offer_names(completion_kind kind) {
        switch (kind) {
            case completion_kind::view: return offer_classes("'v', 'm'");
            case completion_kind::index: return offer_classes("'i'");
            case completion_kind::sequence: return offer_classes("'S'");
            case completion_kind::role: return offer_rows(kind, "SELECT rolname FROM pg_catalog.pg_roles");
            case completion_kind::database: return offer_rows(kind, "SELECT datname FROM pg_catalog.pg_database");
            case completion_kind::setting: return offer_settings();
            case completion_kind::schema:
                return offer_rows(kind,
                                  "SELECT nspname FROM pg_catalog.pg_namespace WHERE nspname !~ '^pg_t(oast|emp)'");
            case completion_kind::function:
                return offer_rows(kind,
                                  "SELECT DISTINCT p.proname, n.nspname = 'pg_catalog' FROM pg_catalog.pg_proc p JOIN "
                                  "pg_catalog.pg_namespace n ON n.oid = p.pronamespace WHERE "
                                  "pg_catalog.starts_with(pg_catalog.lower(p.proname::text), " +
                                      quoted_literal(outline_.typed) + ") AND " +
                                      in_schema(!outline_.typed.empty() && !outline_[0].is("drop alter call")));
            case completion_kind::type:
                offer_keywords(type_keywords, kind);
                return offer_rows(
                    kind,
                    "SELECT t.typname, n.nspname = 'pg_catalog' FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace "
                    "n ON n.oid = t.typnamespace LEFT JOIN pg_catalog.pg_class c ON c.oid = t.typrelid WHERE t.typtype "
                    "<> 'p' AND t.typcategory <> 'A' AND (c.oid IS NULL OR c.relkind = 'c') AND " +
                        in_schema(true));
            case completion_kind::column:
                for (named_relation const& relation : relations_) offer_columns(relation);
                return;
            default: return;
        }
    }

    void offer_settings() {
        std::string const head = outline_.qualifiers.empty() ? "" : outline_.qualifiers.back() + ".";
        for (auto const& row : ask_("SELECT name, setting FROM pg_catalog.pg_settings ORDER BY 1")) {
            if (!row.at(0).starts_with(head)) continue;
            std::string const name = in_lower_case(row[0].substr(head.size()));
            offer(name, name, completion_kind::setting, row.at(1));
        }
    }

    void offer_columns(named_relation const& relation) {
        for (std::string const& name : relation.columns) offer_name(name, completion_kind::column);
        for (named_relation const& source : relation.star) offer_columns(source);
        if (relation.table.empty()) return;
        for (auto const& row : ask_(
                 std::string("SELECT a.attname, pg_catalog.format_type(a.atttypid, a.atttypmod)") +
                 classes_with_schemas +
                 "JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid WHERE a.attnum > 0 AND NOT a.attisdropped AND " +
                 is_table_of(relation) + " ORDER BY a.attnum"))
            offer_name(row.at(0), completion_kind::column, row.at(1));
    }

    std::vector<table_link> links_of(named_relation const& relation) const {
        std::vector<table_link> links;
        if (relation.table.empty() || relation.place > outline_.here) return links;
        for (auto const& [own, other] : {std::pair<std::string, std::string>{"k.con", "k.conf"}, {"k.conf", "k.con"}}) {
            std::string key;
            for (auto const& row :
                 ask_(std::string("SELECT k.oid, o.relname, o.oid::regclass::text, b.attname, a.attname") +
                      classes_with_schemas + "JOIN pg_catalog.pg_constraint k ON k.contype = 'f' AND " + own +
                      "relid = c.oid JOIN pg_catalog.pg_class o ON o.oid = " + other +
                      "relid JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid JOIN pg_catalog.pg_attribute b ON "
                      "b.attrelid = o.oid WHERE pg_catalog.array_position(" +
                      own + "key, a.attnum) = pg_catalog.array_position(" + other + "key, b.attnum) AND " +
                      is_table_of(relation) + " ORDER BY 2, 1, a.attnum")) {
                if (row.at(0) != key) links.push_back({row.at(1), row.at(2), {}});
                key = row[0];
                links.back().columns.emplace_back(row.at(3), row.at(4));
            }
        }
        return links;
    }

    void offer_joins() {
        for (named_relation const& relation : relations_) {
            for (table_link const& link : links_of(relation)) {
                bool const is_taken = std::any_of(relations_.begin(), relations_.end(),
                                                  [&](named_relation const& one) { return one.alias == link.table; });
                std::string const alias = link.table + (is_taken ? "2" : "");
                offer(link.table,
                      link.written_table + (is_taken ? " " + quoted_identifier(alias) : "") + keyword(" on ") +
                          link.condition(alias, relation.alias, keyword(" and ")),
                      completion_kind::join);
            }
        }
    }

    void offer_join_conditions() {
        named_relation const* joined = nullptr;
        for (named_relation const& relation : relations_) {
            if (relation.place < outline_.here && (joined == nullptr || relation.place > joined->place))
                joined = &relation;
        }
        if (joined == nullptr) return;
        for (table_link const& link : links_of(*joined)) {
            for (named_relation const& relation : relations_) {
                if (relation.place < joined->place && relation.table == link.table)
                    offer(relation.alias, link.condition(relation.alias, joined->alias, keyword(" and ")),
                          completion_kind::join);
            }
        }
    }

    void offer_tables(bool is_join) {
        bool const is_bare = outline_.qualifiers.empty();
        if (is_bare && is_join && !outline_[outline_.here - 2].is("cross natural")) offer_joins();
        for (named_relation const& query : outline_.with_queries()) {
            if (is_bare) offer_name(query.alias, completion_kind::table);
        }
        offer_classes(outline_[0].is("drop alter truncate") ? "'r', 'p'" : "'r', 'p', 'f', 'v', 'm'");
        if (is_bare && (words_.empty() || outline_.typed.empty())) offer_names(completion_kind::schema);
        if (words_.empty() && outline_[outline_.here - 1].is("from join , lateral"))
            offer_names(completion_kind::function);
    }

    void offer_qualified() {
        auto const& names = outline_.qualifiers;
        for (named_relation const& relation : relations_) {
            if (names.size() == 1 && (relation.alias == names[0] || names[0] == "excluded"))
                return offer_columns(relation);
        }
        offer_columns({names.size() > 1 ? names[names.size() - 2] : "", names.back(), {}, {}, {}});
        if (words_.empty()) offer_names(completion_kind::function);
    }

    void offer_operands() {
        if (outline_[outline_.here - 1].is("on")) offer_join_conditions();
        offer_names(completion_kind::column);
        if (outline_.clause_of(outline_.here).is("order group")) {
            for (std::string const& name : outline_.result_names(outline_.here)) {
                if (name != "*") offer_name(name, completion_kind::column);
            }
        }
        for (named_relation const& relation : relations_)
            offer_name(relation.alias, completion_kind::alias, relation.table);
        if (outline_.typed.empty()) return;
        // FROM is typed after the list, so any column may be meant.
        if (relations_.empty())
            offer_rows(completion_kind::column,
                       std::string("SELECT DISTINCT a.attname") + classes_with_schemas +
                           "JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid WHERE a.attnum > 0 AND NOT "
                           "a.attisdropped AND c.relkind IN ('r', 'p', 'v', 'm') AND " +
                           in_schema(false));
        offer_keywords(expression_keywords);
        offer_names(completion_kind::function);
    }

    statement_outline const& outline_;
    catalog_query const& ask_;
    bool capitals_;
    std::vector<named_relation> relations_;
    std::vector<completion_word> words_;
    std::set<std::string> seen_;
};

}  // namespace
}  // namespace completing

std::string_view name_of(completion_kind kind) {
    constexpr std::string_view names[] = {"column", "join",     "alias", "table", "view",     "index",   "sequence",
                                          "schema", "function", "type",  "role",  "database", "setting", "keyword"};
    return names[static_cast<int>(kind)];
}

completions complete(std::string_view text, std::size_t cursor, catalog_query const& ask) {
    cursor = std::min(cursor, text.size());
    completing::statement_outline const outline(text, cursor);
    if (outline.here < 0) return {cursor, {}};
    // Keywords follow the case of the last letter that was typed.
    std::size_t const last = text.substr(0, cursor).find_last_not_of(" \t\r\n");
    bool const capitals = last != text.npos && text[last] >= 'A' && text[last] <= 'Z';
    return {outline.from, completing::word_finder(outline, ask, capitals).find()};
}

}  // namespace phantomdb::sql
