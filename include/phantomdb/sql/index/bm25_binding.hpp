/// @file Finds the BM25 index whose statistics each `<@>` of a statement uses.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/implication.hpp>

namespace phantomdb::sql {

/// Replaces `text <@> query` with `phantom.bm25(text, query, index)`. The text must be the key of that index, so a statement
/// learns nothing about a column that it may not read.
class bm25_binder {
public:
    explicit bm25_binder(bound_statement& statement) : statement_(statement), q_(statement.query) {}

    /// Throws `undefined_object` or `ambiguous_function` unless exactly one index fits.
    void run() {
        for (std::size_t i = 0; i < q_.expressions.size(); ++i) {
            if (is_call(static_cast<query::node>(i), function_id::bm25_score))
                throw error(errc::feature_not_supported, "calling phantom.bm25 is not supported")
                    .with_hint("Use the operator <@>.");
            if (is_call(static_cast<query::node>(i), function_id::bm25_operator)) bind(static_cast<query::node>(i));
        }
    }

private:
    bool is_call(query::node number, function_id function) const {
        return q_.expressions[number].kind == query::expression_kind::call &&
               q_.expressions[number].function == function;
    }
    query::node argument(query::node call, query::node position) const {
        return q_.lists[q_.expressions[call].arguments.first + position];
    }

    void bind(query::node call) {
        query::node const text = argument(call, 0);
        query::node words = argument(call, 1);
        std::vector<std::string> name;
        if (is_call(words, function_id::to_bm25query_index))
            name = schema::split_name(constant_text(argument(words, 1)));
        if (!name.empty() || is_call(words, function_id::to_bm25query)) words = argument(words, 0);

        sql_type const oid{type_id::oid};
        query::node const literal = q_.add(query::literal_of(oid, datum{std::int64_t{find_index(text, name)}}));
        statement_.literal_sources.resize(q_.literals.size());
        query::node const arguments[] = {text, words,
                                         q_.add(query::expression{.nullable = false, .type = oid, .detail = literal})};
        q_.expressions[call].function = function_id::bm25_score;
        q_.expressions[call].arguments = q_.add_list(arguments);
    }

    std::string_view constant_text(query::node number) {
        query::expression const& e = q_.expressions[plan::without_relabels(q_.view(), number)];
        if (e.kind != query::expression_kind::literal || q_.literals[e.detail].null)
            throw error(errc::feature_not_supported, "the index name of to_bm25query must be a constant");
        statement_.literal_sources[static_cast<std::size_t>(e.detail)].decides = true;
        return q_.view().name(q_.literals[e.detail].characters);
    }

    query::relation const& producer_of(query::node source) const {
        query::relation const* home = &q_.relations[q_.sources[source].relation];
        while (home->left != query::none && (home->kind == query::relation_kind::common || home->source == query::none))
            home = &q_.relations[home->left];
        return *home;
    }

    /// Follows a column through views, subqueries and CTEs.
    query::node origin_of(query::node number) const {
        for (;;) {
            number = plan::without_relabels(q_.view(), number);
            query::expression const& e = q_.expressions[number];
            if (e.kind != query::expression_kind::column || q_.sources[e.source].relation == query::none) return number;
            query::relation const& home = producer_of(e.source);
            bool const computes =
                home.kind == query::relation_kind::project || home.kind == query::relation_kind::aggregate;
            if (!computes || e.column >= home.expressions.count) return number;
            number = q_.lists[home.expressions.first + e.column];
        }
    }

    bool is_key(query::node text, query::node source, schema::index_key const& key) const {
        query::expression const& e = q_.expressions[text];
        if (key.column >= 0)
            return e.kind == query::expression_kind::column && e.source == source && e.column == key.column;
        return is_same_expression(key.code, code_over_source(q_.view(), text, source));
    }

    schema::object_id find_index(query::node text, std::vector<std::string> const& name) const {
        schema::object_id chosen = 0;
        for (query::relation const& scan : q_.relations) {
            if (scan.table == query::none) continue;  // A change of rows is the source of its RETURNING list.
            schema::table_descriptor const& table = *statement_.tables[static_cast<std::size_t>(scan.table)];
            if (name.size() > 1 && name[name.size() - 2] != table.schema_name) continue;
            for (schema::index_descriptor const& index : table.indexes) {
                // The statistics of a partial index are those of its rows, so it must be asked for.
                if (index.search_method != "bm25" ||
                    (name.empty() ? !index.predicate.empty() : name.back() != index.name))
                    continue;
                if (!is_key(origin_of(text), scan.source, index.keys[0]) || chosen == index.id) continue;
                if (std::exchange(chosen, index.id) == 0) continue;
                throw error(errc::ambiguous_function, "the left operand of <@> has several BM25 indexes")
                    .with_hint("Name one with to_bm25query(query, index).");
            }
        }
        if (chosen != 0) return chosen;
        throw error(errc::undefined_object,
                    "the left operand of <@> has no BM25 index" + (name.empty() ? "" : " \"" + name.back() + "\""))
            .with_hint("Create an index USING bm25 on it. Name a partial index with to_bm25query(query, index).");
    }

    bound_statement& statement_;
    query::query_builder& q_;
};

}  // namespace phantomdb::sql
