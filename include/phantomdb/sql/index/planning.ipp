/// @file Defines what sql/index/planning.hpp declares.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/bind/implication.hpp>
#include <phantomdb/sql/index/planning.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/search/search_index.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql {

namespace {

/// What entries hold for a key, as the binder would write it.
schema::expression_code code_in_entries(schema::table_descriptor const& table, schema::index_key const& key) {
    using step = schema::expression_code::step;
    schema::expression_code stored = key.code;
    if (!key.has_sort_key()) return stored;
    auto const add = [&](step what, type_id type, std::uint32_t operands) -> auto& {
        auto const place = static_cast<std::uint32_t>(stored.parts.size());
        auto& part = stored.parts.emplace_back();
        part.what = what, part.type = {type};
        for (std::uint32_t i = place - operands; i < place; ++i) part.operands.push_back(i);
        return part;
    };
    if (stored.empty()) add(step::column, schema::type_of_key(table, key).id, 0).number = key.column;
    add(step::cast, type_id::text, 1);
    add(step::literal, type_id::text, 0).constant = value(sql_type{type_id::text}, datum{key.collation.icu_locale()});
    add(step::literal, type_id::boolean, 0).constant =
        value(sql_type{type_id::boolean}, datum{std::int64_t{key.collation.deterministic}});
    auto& call = add(step::call, type_id::bytea, 3);
    call.function = signature_of(function_id::sort_key).name;
    call.signature = {type_id::text, type_id::text, type_id::boolean};
    return stored;
}

class stored_index_expressions final : public plan::index_expressions {
public:
    explicit stored_index_expressions(std::shared_ptr<schema::table_descriptor const> table)
        : table_(std::move(table)), first_column_(schema::computed_place(*table_, 0)) {}

    /// The column that stands for a key. Equal keys of several indexes share one.
    std::int16_t add(schema::index_key const& key) {
        keys_.emplace_back(code_in_entries(*table_, key), schema::name_of_key(*table_, key));
        return static_cast<std::int16_t>(find(keys_.back().first));
    }

    query::node column_of(query::query_view const& q, query::node source, query::node expression) const override {
        return keys_.empty() ? query::none : find(code_over_source(q, expression, source));
    }
    std::string_view text_of(query::node column) const override {
        return keys_[static_cast<std::size_t>(column) - first_column_].second;
    }
    bool covers(query::query_view const& q, query::node source, std::size_t ordinal,
                array_view<query::node> conjuncts) const override {
        schema::index_descriptor const& index = table_->indexes[ordinal];
        if (index.is_definition_only() || index.is_columnar() || !exec::has_current_keys(index)) return false;
        if (index.predicate.empty()) return true;
        std::vector<schema::expression_code> conditions;
        for (query::node conjunct : conjuncts) conditions.push_back(code_over_source(q, conjunct, source));
        return implies(conditions, index.predicate_code);
    }
    bool guarantees(query::query_view const& q, query::node source, std::size_t ordinal,
                    query::node conjunct) const override {
        schema::index_descriptor const& index = table_->indexes[ordinal];
        if (index.predicate.empty() || !is_immutable(q, conjunct)) return false;
        schema::expression_code const wanted = code_over_source(q, conjunct, source);
        return !wanted.empty() && implies(std::vector{index.predicate_code}, wanted);
    }

private:
    query::node find(schema::expression_code const& wanted) const {
        for (std::size_t i = 0; i < keys_.size(); ++i) {
            if (is_same_expression(keys_[i].first, wanted)) return static_cast<query::node>(first_column_ + i);
        }
        return query::none;
    }

    std::shared_ptr<schema::table_descriptor const> table_;
    std::size_t first_column_;
    std::vector<std::pair<schema::expression_code, std::string>> keys_;
};

/// The constants of indexes, and the columns that predicates and keys put beside constants.
struct index_constants {
    std::vector<value const*> values;
    std::set<std::string_view> columns;  ///< by name, which mostly holds through views

    void add(schema::table_descriptor const& table, schema::expression_code const& stored) {
        using step = schema::expression_code::step;
        for (auto const& part : stored.parts) {
            if (part.constant) values.push_back(&*part.constant);
            if (part.operands.size() < 2 || stored.parts[part.operands[1]].what == step::column) continue;
            auto const* left = &stored.parts[part.operands[0]];
            if (left->what == step::cast) left = &stored.parts[left->operands[0]];
            if (left->what == step::column) columns.insert(table.columns[static_cast<std::size_t>(left->number)].name);
        }
    }
    bool has(query::query_view const& q, query::literal const& literal) const {
        return !literal.null && std::ranges::any_of(values, [&](value const* one) {
            return one->type().id == literal.type.id &&
                   compare(literal.type.id, one->get().value, query::datum_of(q, literal)) == 0;
        });
    }
};

void add_search_keys(exec::search_index const& index, stored_index_expressions& expressions, plan::index_facts& facts) {
    for (exec::search_column const& column : index.columns) {
        schema::index_key const& key = index.descriptor.keys[facts.search_keys.size()];
        if (key.is_computed()) facts.expressions = &expressions;
        facts.search_keys.push_back({key.is_computed() ? expressions.add(key) : key.column,
                                     index.is_scored() ? "<@>" : column.keys->operators,
                                     column.storage == search::key_storage::scalar,
                                     column.storage == search::key_storage::postings, index.descriptor.id});
    }
}

}  // namespace

std::shared_ptr<plan::index_expressions const> add_index_expressions(schema::table_layout const& layout,
                                                                     plan::table_facts& facts) {
    if (std::ranges::all_of(layout.indexes, &schema::table_layout::index::is_plain)) return nullptr;
    auto const expressions = std::make_shared<stored_index_expressions>(layout.table);
    facts.expressions = expressions.get();
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        schema::index_descriptor const& index = layout.table->indexes[i];
        plan::index_facts& known = facts.indexes[i];
        if (index.is_definition_only() || index.is_search() || index.is_columnar()) known = {};
        if (index.is_columnar()) {
            known.is_columnar = known.can_cover = true;
            for (schema::index_key const& key : index.keys) known.covered.push_back(key.column);
        }
        if (index.is_search()) add_search_keys(exec::search_index(*layout.table, index), *expressions, known);
        known.is_vector = index.is_vector();
        known.partial = index.is_partial() || !exec::has_current_keys(index);
        for (std::size_t k = 0; k < known.columns.size(); ++k) {
            if (!index.keys[k].is_computed()) continue;
            known.columns[k] = expressions->add(index.keys[k]);
            known.expressions = expressions.get();
            if (auto const key = schema::path_of(index.keys[k]))
                facts.paths.push_back({known.columns[k], key.document, key.path});
        }
    }
    return expressions;
}

std::shared_ptr<plan::index_expressions const> partition_key_expressions(exec::partition_tree const& tree) {
    if (tree.key_expressions().empty()) return nullptr;
    auto expressions = std::make_shared<stored_index_expressions>(tree.layout()->table);
    for (schema::index_key const& key : tree.key_expressions()) expressions->add(key);
    return expressions;
}

void keep_index_constants(bound_statement& statement, std::span<exec::partition_tree const* const> partitioned) {
    index_constants constants;
    auto tables = statement.tables;
    for (exec::partition_tree const* const tree : partitioned) {
        tables.push_back(tree->layout()->table);
        for (schema::index_key const& key : tree->key_expressions()) constants.add(*tables.back(), key.code);
    }
    for (auto const& table : tables) {
        for (auto const& index : table->indexes) {
            if (index.is_definition_only()) continue;
            constants.add(*table, index.predicate_code);
            for (auto const& key : index.keys) {
                if (!schema::path_of(key)) constants.add(*table, key.code);
                else constants.values.push_back(&*key.code.parts[key.code.parts.back().operands[1]].constant);
            }
        }
    }
    if (constants.values.empty()) return;
    query::query_view const q = statement.query.view();
    for (query::expression const& e : q.expressions) {
        if (e.arguments.count < 2) continue;
        query::expression const& left = q.expressions[plan::without_relabels(q, q.lists[e.arguments.first])];
        bool const is_column = left.kind == query::expression_kind::column && left.source != query::none &&
                               left.column < q.sources[left.source].columns.count;
        bool const is_named =
            is_column && constants.columns.contains(q.name(q.columns_of(left.source)[left.column].name));
        for (query::node operand : q.list(e.arguments)) {
            query::expression const& one = q.expressions[operand];
            bool const is_operator = e.function == function_id::path_holds && one.type.id == type_id::text;
            if (one.kind == query::expression_kind::literal &&
                (is_named || is_operator || constants.has(q, q.literals[one.detail])))
                statement.literal_sources[static_cast<std::size_t>(one.detail)].decides = true;
        }
    }
}

}  // namespace phantomdb::sql
