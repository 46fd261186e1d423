/// @file Implements which unique index ON CONFLICT means.
#pragma once

#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/implication.hpp>

#include <algorithm>

namespace phantomdb::sql {

node binding::conflict_index(ast infer, node change, shared_table const& table, std::string const& alias) {
    auto const& indexes = table->indexes;
    if (std::string_view name = infer.text("conname"); !name.empty()) {
        for (std::size_t i = 0; i < indexes.size(); ++i) {
            if (indexes[i].name == name && indexes[i].constraint) return static_cast<node>(i);
        }
        throw error(errc::undefined_object,
                    "constraint \"" + std::string(name) + "\" for table \"" + table->name + "\" does not exist");
    }
    bool has_parameters = false;
    auto const bound_code = [&](ast written) {
        scope_item const row = through_views(row_item(table, alias, change), nullptr);
        scope_entry const place(*this);
        add_items({row});
        std::size_t const first_literal = made_.literal_sources.size();
        inlines_parameters_ = true;
        node const bound = expression(written, clause::where);
        inlines_parameters_ = false;
        has_parameters |= contains(bound, [&](node e) { return expr(e).kind == query::expression_kind::parameter; });
        for (literal_source& literal : std::span(made_.literal_sources).subspan(first_literal)) literal.decides = true;
        return code_over_source(q_.view(), bound, row.source);
    };
    std::vector<schema::index_key> wanted;
    for (ast element : infer.list("indexElems")) {
        schema::index_key& key = wanted.emplace_back();
        if (element.has("collation")) key.collation.name = element.names("collation").back();
        if (element["expr"]) {
            key.code = bound_code(element["expr"]);
            if (key.code.parts.back().what == schema::expression_code::step::column)
                key.column = static_cast<std::int16_t>(key.code.parts.back().number);
            continue;
        }
        std::string const column(element.text("name"));
        key.column = static_cast<std::int16_t>(changed_column(*table, column));
        if (key.column < 0) throw at(error(errc::undefined_column, "column \"" + column + "\" does not exist"), infer);
    }
    std::vector<schema::expression_code> conditions;
    if (infer["whereClause"]) conditions.push_back(bound_code(infer["whereClause"]));

    // Collations are applied when the whole statement is bound: a code that has them already is bound again without.
    auto const comparable = [&](schema::expression_code const& stored, std::string const& text) {
        if (std::ranges::none_of(stored.parts, [](auto const& part) { return part.function.starts_with("phantom."); }))
            return stored;
        scope_item const row = row_item(table, alias, change);
        node const bound = stored_expression(text, clause::where, &row);
        return code_over_source(q_.view(), bound, row.source);
    };
    auto const means = [&](schema::index_key const& said, schema::index_key const& key) {
        if (!said.collation.name.empty() && said.collation.name != key.collation.name) return false;
        return key.column >= 0 ? said.column == key.column
                               : is_same_expression(said.code, comparable(key.code, key.expression));
    };
    node best = none;
    for (std::size_t i = 0; i < indexes.size(); ++i) {
        schema::index_descriptor const& index = indexes[i];
        auto const is_said = [&](auto const& key) {
            return std::ranges::any_of(wanted, [&](auto const& said) { return means(said, key); });
        };
        auto const is_key = [&](auto const& said) {
            return std::ranges::any_of(index.keys, [&](auto const& key) { return means(said, key); });
        };
        if (!index.unique || !index.is_valid || !std::ranges::all_of(index.keys, is_said) ||
            !std::ranges::all_of(wanted, is_key))
            continue;
        if (!index.is_partial()) return static_cast<node>(i);  // finds every row that a partial one would
        if (best == none && implies(conditions, comparable(index.predicate_code, index.predicate)))
            best = static_cast<node>(i);
    }
    if (best != none) return best;
    auto const stand_in =
        std::ranges::find_if(indexes, [](auto const& index) { return index.unique && !index.deferrable; });
    if (has_parameters && !context_.variables && context_.values.empty() && stand_in != indexes.end()) {
        made_.needs_values = true;
        return static_cast<node>(stand_in - indexes.begin());
    }
    throw error(errc::invalid_column_reference,
                "there is no unique or exclusion constraint matching the ON CONFLICT specification");
}

}  // namespace phantomdb::sql
