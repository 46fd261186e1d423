/// @file Defines the rewrite `simplify_outer_joins`.
///
/// 1. Where a condition above refuses the nulls that an outer join would add, it adds none: full becomes left, left becomes inner.
/// 2. A left join that finds at most one row, of a table that nobody reads, goes.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

class outer_join_simplifier : query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        reads_.resize(q.sources.size());
        for (expression const& e : q.expressions) {
            if (e.kind == expression_kind::column) ++reads_[e.source];
        }
        for (relation const& r : q.relations) {
            if (r.target != none) ++reads_[r.target];
        }
        rewrite_each_query([&](node top, bool) { return simplify(top, {}); });
    }

private:
    /// The sources whose nulls make an expression null.
    constexpr source_set nulling(node number) const {
        expression const& e = expr(number);
        if (e.kind == expression_kind::column) return source_set(e.source);
        if (e.kind == expression_kind::in_list) return nulling(arguments(number)[0]);
        // Below an inner join these would meet rows without a partner, too, and they are what commonly fails.
        bool const parses =
            e.kind == expression_kind::cast && is_string(expr(arguments(number)[0]).type.id) && !is_string(e.type.id);
        if (parses || (e.kind == expression_kind::call && signature_of(e.function).name == "/")) return {};
        source_set sources;
        bool const is_strict = e.kind == expression_kind::cast || e.kind == expression_kind::logical_not ||
                               (e.kind == expression_kind::call && signature_of(e.function).is_strict());
        if (!is_strict) return sources;
        for (node operand : arguments(number)) sources.add(nulling(operand));
        return sources;
    }

    /// The sources whose nulls keep a condition from being true.
    constexpr source_set refused_by(node condition) const {
        expression const& e = expr(condition);
        nodes const parts = arguments(condition);
        if (e.kind == expression_kind::is_not_null) return nulling(parts[0]);
        if (e.kind == expression_kind::array_test && !e.flag && signature_of(e.function).is_strict())
            return nulling(parts[0]);
        if (e.kind != expression_kind::logical_and && e.kind != expression_kind::logical_or) return nulling(condition);
        source_set sources = refused_by(parts[0]);
        for (std::size_t i = 1; i < parts.size(); ++i) {
            if (e.kind == expression_kind::logical_and) sources.add(refused_by(parts[i]));
            else sources.intersect(refused_by(parts[i]));
        }
        return sources;
    }

    /// `refused`: rows in which one of these sources is null are dropped above.
    constexpr node simplify(node number, source_set refused) {
        check_cancelled();
        relation& r = rel(number);  // nothing is added here
        if (r.kind == relation_kind::common) return number;
        if (r.kind != relation_kind::filter && r.kind != relation_kind::join) {
            if (r.left != none) r.left = simplify(r.left, {});
            if (r.right != none) r.right = simplify(r.right, {});
            return number;
        }
        source_set own;
        for (node c : list(r.expressions)) own.add(refused_by(c));
        if (r.join == join_kind::left_outer || r.join == join_kind::right_outer || r.join == join_kind::full_outer) {
            bool const pads_right = r.join != join_kind::right_outer && !refused.touches(visible(view(), r.right));
            bool const pads_left = r.join != join_kind::left_outer && !refused.touches(visible(view(), r.left));
            if (pads_left && !pads_right) std::swap(r.left, r.right);
            if (!pads_left || !pads_right) r.join = pads_left || pads_right ? join_kind::left_outer : join_kind::inner;
        }
        if (r.join == join_kind::left_outer && take_if_unread(r)) return simplify(r.left, refused);
        if (r.join == join_kind::inner) refused.add(own);
        if (r.join == join_kind::full_outer) own = refused = {};
        if (r.join == join_kind::inner) own = refused;
        if (r.right != none) r.right = simplify(r.right, own);
        r.left = simplify(r.left, refused);
        return number;
    }

    /// Returns true if a left join changes nothing. Its conditions do not count as readers from then on.
    constexpr bool take_if_unread(relation const& join) {
        nodes conditions = list(join.expressions), read;
        relation const& table = rel(below_filters(join.right, conditions));
        if (table.kind != relation_kind::table) return false;
        growing_array<column_comparison> usable;
        for (node c : conditions) {
            if (!is_movable(view(), c)) return false;
            column_walk(view(), [&](node e) { read.push_back(expr(e).source); }).from_expression(c);
            if (auto const test = as_comparison(view(), c, table.source, source_set(table.source)))
                usable.push_back(*test);
        }
        std::ptrdiff_t own_reads = 0;
        for (node source : read) own_reads += source == table.source ? 1 : 0;
        if (own_reads != reads_[table.source]) return false;
        for (std::size_t i = 0; i < tables[table.table].indexes.size(); ++i) {
            if (!match_index(view(), tables[table.table], i, table.source, usable).whole) continue;
            for (node source : read) --reads_[source];
            return true;
        }
        return false;
    }

    growing_array<std::ptrdiff_t> reads_;  ///< by source
};

}  // namespace phantomdb::plan
