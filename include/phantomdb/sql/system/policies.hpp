/// @file Fills `pg_policy`. Private to the library.
#pragma once

#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/value/array.hpp>

#include <set>

namespace phantomdb::sql {

/// Turns the view of a policy back into a condition that CREATE POLICY accepts. The view qualifies its columns, and
/// after a rename it does so with an alias that the condition alone would lack.
class policy_text {
public:
    policy_text(schema::table_descriptor const& table, schema::view_descriptor const& view)
        : table_(table),
          script_(parse(view.query)),
          query_(script_.statements().front().node),
          alias_(query_.list("fromClause").front()["alias"]) {}

    std::string condition(bind_context context) {
        context.names.role = 0;
        context.names.warn = nullptr;
        context.is_definition = true;
        bound_statement const bound = sql::bind(query_, script_.text(), context);
        std::set<std::int64_t> own;  // The table of the policy is the first source.
        for (query::expression const& e : bound.query.expressions) {
            if (e.kind == query::expression_kind::column && e.source == 0) own.insert(e.position - 1);
        }
        walk(query_["whereClause"], [&](std::string_view kind, boost::json::value const& fields) {
            if (kind == "subselect" && !nested_.contains(&fields)) note_subquery(fields);
            if (kind == "ColumnRef" && own.contains(ast(&fields).location())) rename(ast(&fields));
        });
        std::string const text = edits_.apply(script_.text(), 0, script_.text().size());
        return std::string(parenthesized(text, after_word(text, 0, "where")));
    }

private:
    void note_subquery(boost::json::value const& subquery) {
        walk(subquery, [&](std::string_view, boost::json::value const& fields) {
            nested_.insert(&fields);
            ast const item(&fields);
            is_shadowed_ |= (item.has("alias") ? item["alias"].text("aliasname") : item.text("relname")) == table_.name;
        });
    }

    /// Returns the present name of a column, or an empty one for a reference to the whole row.
    std::string column_name(std::string_view written) const {
        auto const aliases = alias_.names("colnames");
        std::size_t position = 0;
        for (schema::column_descriptor const& column : table_.columns) {
            if (column.dropped) continue;
            if (written == (position < aliases.size() ? aliases[position] : std::string_view(column.name)))
                return quote_name(column.name);
            ++position;
        }
        return {};
    }

    void rename(ast reference) {
        auto const parts = reference.names("fields");
        std::string const column = column_name(parts.back());
        bool const is_nested = nested_.contains(reference.identity());
        std::string name = quote_name(table_.name);
        if (is_nested && is_shadowed_ && parts.size() > 1) name.insert(0, quote_name(table_.schema_name) + ".");
        if (!column.empty()) name = is_nested && parts.size() > 1 ? name + "." + column : column;
        else if (parts.size() > 1) name += "." + (parts.back().empty() ? "*" : quote_name(parts.back()));
        auto const begin = static_cast<std::size_t>(reference.location());
        token_reader reader(script_.text(), begin);
        for (std::size_t i = 2; i < 2 * parts.size(); ++i) reader.next();
        edits_.replace(begin, reader.next().end() - begin, std::move(name));
    }

    schema::table_descriptor const& table_;
    parsed_script script_;
    ast query_, alias_;
    text_edits edits_;
    std::set<void const*> nested_;
    bool is_shadowed_ = false;  ///< A subquery has an item with the name of the table.
};

inline void fill_policy(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        auto const text_of = [&](schema::object_id id) -> std::optional<std::string> {
            auto const view = rows.catalog.view(id);
            if (!view) return std::nullopt;
            return rule_text(rows.catalog, policy_text(table, *view).condition(rows.session.binding()),
                             rows.visibility());
        };
        auto oldest_first = table.row_security.policies;
        std::ranges::sort(oldest_first, {}, &schema::policy_descriptor::id);
        for (schema::policy_descriptor const& policy : oldest_first) {
            rows.add(policy.id, policy.name, table.id, std::string(1, static_cast<char>(policy.command)),
                     policy.is_permissive,
                     make_array(array_of(type_id::oid),
                                policy.roles.empty() ? std::vector<schema::object_id>{0} : policy.roles),
                     text_of(policy.using_view), text_of(policy.check_view));
        }
    });
}

}  // namespace phantomdb::sql
