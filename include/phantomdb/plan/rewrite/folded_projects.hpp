/// @file Defines the rewrite `fold_projects`: columns of views and derived tables are replaced by their definitions.
///
/// The tables of a view then take part in the join order of the query that reads it. Where a project has to stay, columns that nobody reads
/// are not computed.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

class project_folder : query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        readers_.resize(q.sources.size());
        for (node e = 0; e < static_cast<node>(q.expressions.size()); ++e) note_reader(e);
        room_ = q.expressions.size() * 2 + 1000;
        rewrite_each_query([&](node top, bool is_positional) { return fold(top, is_positional, false); });
    }

private:
    constexpr void note_reader(node e) {
        if (expr(e).kind == expression_kind::column) readers_[expr(e).source].push_back(e);
    }

    /// `is_optional`: an outer join above may make all columns null.
    constexpr node fold(node number, bool is_positional, bool is_optional) {
        check_cancelled();
        relation const r = rel(number);
        if (r.kind == relation_kind::common) return number;
        bool const is_one_row = r.kind == relation_kind::values && r.width > 0 && r.expressions.count == r.width &&
                                !view().is_list(q.lists[r.expressions.first]);
        if (!is_positional && (r.kind == relation_kind::project || is_one_row) && substitute(r, is_optional)) {
            return is_one_row ? q.add(relation{}) : fold(r.left, false, is_optional);
        }
        if (r.kind == relation_kind::project || r.kind == relation_kind::aggregate) is_optional = false;
        bool const inputs = has_positional_inputs(r, is_positional);
        bool const is_full = r.join == join_kind::full_outer;
        // The right side first: a lateral one reads columns of the left.
        if (r.right != none)
            rel(number).right = fold(r.right, inputs, is_optional || is_full || r.join == join_kind::left_outer);
        if (r.left != none)
            rel(number).left = fold(r.left, inputs, is_optional || is_full || r.join == join_kind::right_outer);
        if (r.kind != relation_kind::join || r.join != join_kind::inner) return number;
        if (rel(rel(number).right).kind == relation_kind::nothing)
            return filtered(rel(number).left, list(r.expressions));
        return number;
    }

    /// Returns true if nothing reads the columns of `project` any more.
    constexpr bool substitute(relation const& project, bool is_optional) {
        nodes const definitions = list(project.expressions);
        nodes readers = readers_[project.source];
        readers.erase_if([&](node e) { return expr(e).source != project.source; });
        growing_array<std::size_t> reads(definitions.size());
        bool folds = project.left == none || !has_relation(view(), project.left, changes_or_locks);
        for (node reader : readers) {
            ++reads[expr(reader).column];
            folds = folds && expr(reader).type.id == expr(definitions[expr(reader).column]).type.id;
        }
        source_set below;
        if (project.left != none) below = visible(view(), project.left);
        std::size_t growth = 0;
        for (std::size_t i = 0; i < definitions.size(); ++i) {
            expression const e = expr(definitions[i]);
            if (reads[i] == 0 && !does_something(definitions[i])) {
                discard(definitions[i]);
                continue;
            }
            bool const becomes_null = e.kind == expression_kind::column && below.has(e.source);
            folds = folds && is_movable(view(), definitions[i]) && (!is_optional || becomes_null);
            growth += reads[i] * (size_of(view(), definitions[i]) - 1);
        }
        // `x + x` of an `x + x` … doubles with each subquery.
        if (!folds || growth > room_) return false;
        room_ -= growth;
        for (node reader : readers) {
            node const copy = copied(definitions[expr(reader).column]);
            expr(reader) = expr(copy);
            column_walk(view(), [&](node e) { note_reader(e); }).from_expression(reader);
        }
        for (node definition : definitions) discard(definition);
        return true;
    }

    constexpr bool does_something(node number) const {
        expression const& e = expr(number);
        bool found = e.kind == expression_kind::call && signature_of(e.function).changes() == volatility::volatile_;
        for_each_operand(view(), e, [&](node operand) { found = found || does_something(operand); });
        return found || (e.relation != none && has_effects(view(), e.relation));
    }

    /// Makes an expression null, so that its columns do not count as read.
    constexpr void discard(node number) {
        for (node operand : arguments(number)) discard(operand);
        node const null = null_of(expr(number).type);
        expr(number) = expr(null);
    }

    growing_array<nodes> readers_;  ///< by source: expressions that are, or were, its columns
    std::size_t room_ = 0;          ///< for new expressions
};

}  // namespace phantomdb::plan
