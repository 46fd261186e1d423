/// @file Defines how indexes and their constraints are written as SQL.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/schema/class_options.hpp>

#include <functional>
#include <string>
#include <utility>

namespace phantomdb::sql {

/// With its schema where the search path does not find it.
inline std::string collation_text(schema::catalog const& catalog, schema::collation_descriptor const& collation,
                                  std::function<bool(schema::object_id)> const& is_visible) {
    for (auto const& [id, home] : catalog.schemas()) {
        if (std::ranges::count(home->collations, collation.id, &schema::collation_descriptor::id) && !is_visible(id))
            return quote_name(home->name) + "." + quote_name(collation.name);
    }
    return quote_name(collation.is_default() ? "default" : collation.name);
}

/// Borrows its arguments.
class index_writer {
public:
    index_writer(schema::catalog const& catalog, schema::table_descriptor const& table,
                 schema::index_descriptor const& index, std::function<bool(schema::object_id)> is_visible)
        : catalog_(catalog), table_(table), index_(index), is_visible_(std::move(is_visible)) {}

    std::string keys() const {
        std::string list;
        for (std::size_t i = 0; i < index_.keys.size(); ++i) list += (i ? ", " : "") + column(i) + key_options(i);
        return list;
    }

    std::string definition() const {
        std::string const method(index_.primary ? codec::engine_name(codec::stored_in(table_.method))
                                                : index_.method_name());
        return std::string("CREATE ") + (index_.unique ? "UNIQUE " : "") + "INDEX " + quote_name(index_.name) +
               (table_.is_partitioned() ? " ON ONLY " : " ON ") + quote_name(table_.schema_name) + "." +
               quote_name(table_.name) + " USING " + method + " (" + keys() + ")" + included() + nulls() +
               storage_options() + (index_.predicate.empty() ? "" : " WHERE " + expression(index_.predicate));
    }

    std::string constraint() const {
        return (index_.is_exclusion() ? exclusion() : unique_key()) + (index_.deferrable ? " DEFERRABLE" : "") +
               (index_.initially_deferred ? " INITIALLY DEFERRED" : "");
    }

    /// A key, or after them an included column; empty beyond those.
    std::string column(std::size_t place) const {
        if (place >= index_.keys.size()) {
            place -= index_.keys.size();
            return place < index_.included.size() ? column_list(table_, {index_.included[place]}) : "";
        }
        schema::index_key const& key = index_.keys[place];
        if (key.column >= 0) return column_list(table_, {key.column});
        return is_name_or_call(key.expression, 3) ? expression(key.expression) : "(" + expression(key.expression) + ")";
    }

    /// A predicate or key as pg_get_expr shows it.
    std::string expression(std::string const& stored) const {
        std::string const text = rule_text(catalog_, stored, is_visible_);
        return is_name_or_call(text, 1) ? text : "(" + text + ")";
    }

private:
    static bool is_name_or_call(std::string_view text, std::size_t least_tokens) {
        token_reader reader(text);
        token const first = reader.next();
        if (first.is_word("not") || first.is_word("row") || first.text.find_first_of("(+-~@|") == 0) return false;
        if (token_reader rest = reader; rest.next().is('.') && !rest.next().text.empty()) reader = rest;
        std::size_t count = 1;
        int depth = 0;
        for (token t = reader.next(); !t.text.empty(); t = reader.next(), ++count) {
            if (depth == 0 && !t.is('(')) return false;
            depth += t.is('(') - t.is(')');
        }
        return count >= least_tokens;
    }

    std::string unique_key() const {
        return (index_.is_primary_constraint() ? "PRIMARY KEY" : "UNIQUE") + nulls() + " (" +
               column_list(table_, columns_of(index_)) + ")" + included();
    }
    std::string exclusion() const {
        std::string keys;
        for (std::size_t i = 0; i < index_.keys.size(); ++i)
            keys += (i ? ", " : "") + column(i) + key_options(i) + " WITH " + index_.exclusion_operators[i];
        return "EXCLUDE USING " + std::string(index_.method_name()) + " (" + keys + ")" + included() +
               storage_options() + (index_.predicate.empty() ? "" : " WHERE (" + expression(index_.predicate) + ")");
    }
    static std::string option_list(std::string_view keyword, std::vector<std::string_view> const& options) {
        std::string list;
        for (std::string_view const option : options) {
            std::size_t const at = option.find('=') + 1;
            std::string const said(option.substr(at));
            list.append(list.empty() ? "" : ", ").append(option.substr(0, at));
            list += quote_name(said) == said ? said : quote_text(said);
        }
        return list.empty() ? "" : std::string(keyword) + " (" + list + ")";
    }
    std::string storage_options() const { return option_list(" WITH", schema::storage_parameters(index_)); }
    std::string key_options(std::size_t place) const {
        schema::index_key const& key = index_.keys[place];
        std::string text;
        if (key.says_collation) text += " COLLATE " + collation_text(catalog_, key.collation, is_visible_);
        if (!key.operator_class.empty()) text += " " + quote_name(key.operator_class);
        text += option_list("", schema::class_options(index_, place));
        if (key.descending) text += " DESC";
        if (key.nulls_first != key.descending) text += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
        return text;
    }
    std::string included() const {
        return index_.included.empty() ? "" : " INCLUDE (" + column_list(table_, index_.included) + ")";
    }
    std::string nulls() const { return index_.nulls_not_distinct ? " NULLS NOT DISTINCT" : ""; }

    schema::catalog const& catalog_;
    schema::table_descriptor const& table_;
    schema::index_descriptor const& index_;
    std::function<bool(schema::object_id)> is_visible_;
};

}  // namespace phantomdb::sql
