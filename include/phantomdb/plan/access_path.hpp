/// @file Defines how a table scan finds its rows: matching conjuncts against the keys of a table.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/plan.hpp>

#include <optional>

namespace phantomdb::plan {

/// Rows assumed of a table nothing is known of.
inline constexpr double default_rows = 1000;

/// Share of rows a conjunct lets through, by its shape.
constexpr double selectivity(query_view const& q, node conjunct) {
    expression const& e = q.expressions[conjunct];
    switch (comparison_of(q, e)) {
        case comparison::equal: return 0.05;
        case comparison::no: break;
        default: return 0.33;
    }
    if (e.kind == expression_kind::in_list) return e.flag ? 0.9 : 0.05 * static_cast<double>(e.arguments.count);
    if (e.kind == expression_kind::array_test) return e.flag ? 0.9 : 0.2;
    if (e.kind == expression_kind::is_null) return 0.1;
    return 0.5;
}

/// A conjunct of the form `column op bound`, turned so that the column stands left.
struct column_comparison {
    node conjunct = none;
    node column = none;
    node bound = none;  ///< It is none for IS NULL, which counts as an equality.
    comparison op = comparison::no;
};

/// One way into a table, with what it leaves to be filtered.
struct access_choice {
    access kind = access::full;
    node index = none;
    growing_array<node> equal;
    growing_array<node> search;  ///< see `plan_node`
    key_bound lower{}, upper{};
    node any_of = none;  ///< see `plan_node`
    growing_array<node> residual;
    bool reverse = false;
    bool skips_nulls = false;
    bool is_index_only = false;
    pattern_kind pattern = pattern_kind::absent;
    std::uint32_t null_keys = 0;
    growing_array<node> read_columns{};
    double rows = default_rows;     ///< after the residual
    double visited = default_rows;  ///< rows touched
};

/// The column of `source` that an expression is, or the key among `computed`; else none.
constexpr node key_column(query_view const& q, node number, node source, index_expressions const* computed) {
    node const bare = without_relabels(q, number);
    expression const& e = q.expressions[bare];
    if (e.kind == expression_kind::column) return e.source == source && !q.is_row_key(e) ? e.column : none;
    return computed != nullptr ? computed->column_of(q, source, bare) : none;
}

constexpr bool is_nullable_key(query_view const& q, node source, node column) {
    return column > q.sources[source].columns.count || q.columns_of(source)[static_cast<std::size_t>(column)].nullable;
}

/// Recognises `column op bound` (either way round) on `source`, where the bound uses none of the `unbound` sources. A bound may be a
/// subquery where `subqueries` says so, if it depends on nothing: then it is asked once.
constexpr std::optional<column_comparison> as_comparison(query_view const& q, node conjunct, node source,
                                                         source_set const& unbound, bool subqueries = false,
                                                         index_expressions const* computed = nullptr) {
    expression const& e = q.expressions[conjunct];
    comparison op = comparison_of(q, e);
    if (op == comparison::no) return std::nullopt;
    for (int side = 0; side < 2; ++side) {
        node const operand = q.lists[e.arguments.first + side], bound = q.lists[e.arguments.first + 1 - side];
        node const column = key_column(q, operand, source, computed);
        if (column == none) continue;
        if (!seekable(q.expressions[without_relabels(q, operand)].type.id, q.expressions[bound].type.id)) continue;
        if (is_volatile(q, bound) || uses(q, bound).touches(unbound)) continue;
        if (has_subquery(q, bound) && !(subqueries && uses(q, bound).within({}))) continue;
        return column_comparison{conjunct, column, bound, side == 0 ? op : mirrored(op)};
    }
    return std::nullopt;
}

/// Whether a scan of `index` yields rows in the order of `keys` (all columns of `source`), and if so whether backwards.
/// Columns in `fixed` have one value only and may be left out or stand anywhere.
constexpr std::optional<bool> order_of_index(query_view const& q, index_facts const& index, node source,
                                             array_view<query::sort_key> keys, growing_array<node> const& fixed) {
    auto is_fixed = [&](node column) {
        for (node f : fixed) {
            if (f == column) return true;
        }
        return false;
    };
    auto is_nullable = [&](node column) { return is_nullable_key(q, source, column); };
    bool one_row_a_key = index.unique;  // null is no value: any number of rows may have it
    for (node column : index.columns) one_row_a_key = one_row_a_key && (is_fixed(column) || !is_nullable(column));
    std::size_t at = 0;
    std::optional<bool> reverse;
    for (auto const& key : keys) {
        node const column = key_column(q, key.expression, source, index.expressions);
        if (column == none) return std::nullopt;
        if (is_fixed(column)) continue;
        if (index.hashed) return std::nullopt;
        while (at < index.columns.size() && index.columns[at] != column && is_fixed(index.columns[at])) ++at;
        if (at == index.columns.size()) {
            // The whole unique key precedes: other columns of the row cannot matter.
            if (one_row_a_key && at > 0) continue;
            return std::nullopt;
        }
        if (index.columns[at] != column) return std::nullopt;
        bool flipped = key.descending != index.descending[at];
        if (is_nullable(column) && (key.nulls_first != index.nulls_first[at]) != flipped) return std::nullopt;
        if (reverse && *reverse != flipped) return std::nullopt;
        reverse = flipped;
        ++at;
    }
    return reverse.value_or(false);
}

/// The order of an index's entries: those with equal values lie in the order of the primary key.
/// Where a key `is_null`, a unique index can have equal values too.
constexpr index_facts with_row_key(table_facts const& table, index_facts index, bool is_null = false) {
    if (is_null && index.unique) {
        index.unique = false;
        index.ends_with_row_key = true;
    }
    index_facts const& primary = table.indexes[0];
    if (!index.ends_with_row_key || !primary.primary || table.is_partitioned) return index;
    index.columns.append(primary.columns);
    index.descending.append(primary.descending);
    index.nulls_first.append(primary.nulls_first);
    return index;
}

/// The bounds that comparisons give an index, and the conjuncts these come from.
struct index_match {
    access_choice choice;
    growing_array<node> fixed;     ///< the columns of the equal prefix
    growing_array<node> bounding;  ///< conjuncts that give a bound
    growing_array<node> decided;   ///< those of them that hold for each row within the bounds
    bool whole = false;            ///< all columns of a unique key are fixed
};

/// An equal prefix, then a range on the next column. A partial index matches nothing unless it `covers` the wanted rows.
constexpr index_match match_index(query_view const& q, table_facts const& table, std::size_t ordinal, node source,
                                  growing_array<column_comparison> const& usable, bool covers = false) {
    index_facts const& index = table.indexes[ordinal];
    index_match match;
    match.choice.index = static_cast<node>(ordinal);
    if (index.partial && !covers) return match;
    for (node column : index.columns) {
        column_comparison const* hit = nullptr;
        for (auto const& u : usable) {
            if (u.op != comparison::equal || u.column != column) continue;
            if (u.bound != none || (!index.primary && !index.hashed && match.fixed.size() < 32)) hit = &u;
        }
        if (hit != nullptr) {
            if (hit->bound == none) match.choice.null_keys |= 1U << match.fixed.size();
            else match.choice.equal.push_back(hit->bound);
            match.bounding.push_back(hit->conjunct);
            match.decided.push_back(hit->conjunct);
            match.fixed.push_back(column);
            continue;
        }
        for (auto const& u : usable) {
            if (u.column != column || u.bound == none) continue;
            bool const from_below = u.op == comparison::greater || u.op == comparison::greater_equal;
            key_bound& bound = from_below ? match.choice.lower : match.choice.upper;
            if (bound.expression != none) continue;
            bound = {u.bound, u.op == comparison::greater_equal || u.op == comparison::less_equal};
            match.bounding.push_back(u.conjunct);
            if (!is_nullable_key(q, source, column)) match.decided.push_back(u.conjunct);
        }
        break;
    }
    match.whole = match.fixed.size() == index.columns.size() && index.unique && match.choice.null_keys == 0;
    if (index.primary) match.choice.kind = match.whole ? access::primary_equal : access::primary_range;
    else match.choice.kind = match.whole ? access::index_equal : access::index_range;
    return match;
}

constexpr bool contains(array_view<node> numbers, node wanted) {
    for (node number : numbers) {
        if (number == wanted) return true;
    }
    return false;
}

/// The text of an argument of `phantom.holds(document, path, operator, operand)`; empty unless it is a constant.
constexpr std::string_view text_argument(query_view const& q, expression const& call, node place) {
    expression const& e = q.expressions[q.lists[call.arguments.first + place]];
    return e.kind == expression_kind::literal ? q.name(q.literals[e.detail].characters) : std::string_view();
}

/// Recognises `phantom.holds` over a key of path indexes, as `as_comparison` does. `$in` comes as `comparison::no`.
constexpr std::optional<column_comparison> as_path_comparison(query_view const& q, table_facts const& table,
                                                              node conjunct, node source, source_set const& unbound) {
    expression const& e = q.expressions[conjunct];
    if (e.kind != expression_kind::call || e.function != function_id::path_holds) return std::nullopt;
    node const document = key_column(q, q.lists[e.arguments.first], source, nullptr),
               bound = q.lists[e.arguments.first + 3];
    if (is_volatile(q, bound) || has_subquery(q, bound) || uses(q, bound).touches(unbound)) return std::nullopt;
    char const* const words[] = {"$in", "$eq", "$lt", "$lte", "$gt", "$gte"};  // in the order of `comparison`
    for (path_facts const& known : table.paths) {
        if (known.document != document || known.path != text_argument(q, e, 1)) continue;
        for (int op = 0; op < 6; ++op) {
            if (words[op] == text_argument(q, e, 2))
                return column_comparison{conjunct, known.key, bound, static_cast<comparison>(op)};
        }
    }
    return std::nullopt;
}

/// `match_index` for conditions on paths, beside the `plain` ones on other keys. Has no bounds unless a path gives one, and decides nothing.
constexpr index_match match_paths(query_view const& q, table_facts const& table, std::size_t ordinal, node source,
                                  array_view<node> conjuncts, source_set const& unbound,
                                  growing_array<column_comparison> const& plain) {
    growing_array<column_comparison> usable, lists;
    for (column_comparison const& one : plain) {
        bool is_path = false;
        for (path_facts const& known : table.paths) is_path = is_path || known.key == one.column;
        if (!is_path && one.bound != none) usable.push_back(one);
    }
    for (node c : conjuncts) {
        if (auto one = as_path_comparison(q, table, c, source, unbound))
            (one->op == comparison::no ? lists : usable).push_back(*one);
    }
    index_match match = match_index(q, table, ordinal, source, usable, true);
    match.choice.kind = access::path_range;
    match.decided = {};
    auto const& columns = table.indexes[ordinal].columns;
    for (column_comparison const& list : lists) {
        if (match.fixed.size() == columns.size() || columns[match.fixed.size()] != list.column) continue;
        match.choice.kind = access::path_list;
        match.choice.lower = match.choice.upper = {};
        match.choice.equal.push_back(list.bound);
        match.bounding.resize(match.fixed.size());
        match.bounding.push_back(list.conjunct);
        break;
    }
    for (node c : match.bounding) {
        if (q.expressions[c].function == function_id::path_holds) return match;
    }
    return {};
}

/// `order_of_index` for such a scan. Rows that share an element may differ in their least one, and a unique path may be missing from many.
constexpr std::optional<bool> order_of_paths(query_view const& q, index_facts index, node source,
                                             array_view<query::sort_key> keys, growing_array<node> const& fixed) {
    for (auto const& key : keys) {
        if (contains(fixed, key_column(q, key.expression, source, index.expressions))) return std::nullopt;
    }
    index.unique = false;
    return order_of_index(q, index, source, keys, fixed);
}

/// A way into a table for these conjuncts, where its values are not known (else: plan/cheapest_access.hpp).
///
/// By rule: the whole of a unique key, then the longest equal prefix, then a range on the next column, then everything.
/// A hash index is a way in only where all of its columns are known, and is then preferred to an ordered one of the same columns.
/// `unbound` are the sources whose columns are not known yet when the scan starts. `wanted` is an order that would be
/// welcome; `hurried` says that only a few rows of it are (a LIMIT above), which justifies following a secondary index.
constexpr access_choice choose_access(query_view const& q, table_facts const& table, node source,
                                      growing_array<node> const& conjuncts, source_set const& unbound,
                                      array_view<query::sort_key> wanted, bool hurried) {
    double const total = table.rows > 0 ? table.rows : default_rows;
    growing_array<column_comparison> usable;
    for (node c : conjuncts) {
        if (auto found = as_comparison(q, c, source, unbound)) usable.push_back(*found);
    }

    access_choice best;
    best.visited = total;
    double best_cost = total;
    for (std::size_t i = 0; !wanted.empty() && i < table.indexes.size(); ++i) {
        auto reverse = order_of_index(q, table.indexes[i], source, wanted, {});
        if (!reverse || table.indexes[i].partial || (!table.indexes[i].primary && !hurried)) continue;
        best.index = static_cast<node>(i);
        best.kind = table.indexes[i].primary ? access::full : access::index_range;
        best.reverse = *reverse;
        break;
    }

    growing_array<node> decided;
    for (std::size_t i = 0; !(usable.empty() && table.paths.empty()) && i < table.indexes.size(); ++i) {
        index_facts const& index = table.indexes[i];
        index_match match = match_index(q, table, i, source, usable);
        if (match.bounding.empty() && !table.paths.empty() && !index.partial)
            match = match_paths(q, table, i, source, conjuncts, unbound, usable);
        if (match.bounding.empty() || (index.hashed && match.fixed.size() < index.columns.size())) continue;
        double rows = match.whole ? 1 : total;
        for (std::size_t k = 0; k < match.bounding.size(); ++k) {
            rows = k < match.fixed.size() ? rows / (total < 20 ? total : 20.0 + total / 100) : rows * 0.33;
        }
        double const visited = match.choice.visited = rows < 1 ? 1 : rows;
        // Following an index entry to its row costs about as much as scanning four rows.
        // A scan that has to look into each document is no cheaper by the row.
        // The whole of a unique key wins by rule, also where the table looks small now.
        // A hash leads to its entries in one step, a tree from page to page.
        double cost = match.whole ? 0
                                  : (index.hashed ? 1 : 2) +
                                        visited * (index.primary || enters_arrays(match.choice.kind) ? 1.0 : 4.0);
        if (auto reverse = wanted.empty() ? std::nullopt : order_of_index(q, index, source, wanted, match.fixed)) {
            match.choice.reverse = *reverse;
            // A few rows in order are wanted, and no more of them are followed.
            if (hurried && visited < cost) cost = visited;
            cost *= 0.9;
        }
        if (cost < best_cost) {
            best_cost = cost;
            best = match.choice;
            decided = match.decided;
        }
    }

    best.rows = best.visited;
    for (node c : conjuncts) {
        if (contains(decided, c)) continue;
        best.residual.push_back(c);
        if (best.rows > 1) best.rows *= selectivity(q, c);
    }
    if (best.rows < 1) best.rows = 1;
    return best;
}

}  // namespace phantomdb::plan
