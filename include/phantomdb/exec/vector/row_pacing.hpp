/// @file Defines `row_pacing`, which decides where a plan has to run one row at a time.
///
/// Operators compute an expression for a whole chunk before they begin the next expression. Side effects would show that:
/// `nextval('s'), currval('s')` would pair the wrong values, and a LIMIT would come too late to save any calls. So an operator that
/// computes side effects gets its input through `single_rows`. Everything above it then finishes one row before the next is begun,
/// and everything below it keeps its chunks.
///
/// The exception is a statement that only numbers its rows, as an INSERT into a table with a serial column does. If it is read to its
/// end, each row gets the same number either way.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/side_effects.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// Belongs to one `plan_compiler`, and borrows its query and tables.
class row_pacing {
public:
    row_pacing(query::query_view query, std::vector<table_binding> const& tables)
        : q_(query), tables_(tables), has_side_effects_(plan::has_side_effects(query)) {}

    bool has_side_effects() const { return has_side_effects_; }

    /// Whether these expressions have to be computed for one row at a time. `may_stop`: their rows may not all be read.
    bool is_needed(std::span<query::node const> expressions, bool may_stop) {
        if (!has_side_effects_) return false;
        auto const has_effect = [&](query::node e) {
            return e != query::none && plan::expression_has_side_effects(q_, e);
        };
        return std::ranges::any_of(expressions, has_effect) && (may_stop || !only_numbers_rows());
    }
    /// The same for all that a relation and its inputs compute.
    bool is_needed_below(query::node relation, bool may_stop) {
        return has_side_effects_ && plan::relation_has_side_effects(q_, relation) && (may_stop || !only_numbers_rows());
    }

private:
    /// A call of `nextval`.
    struct sequence_use {
        std::uint64_t sequence;         ///< 0: not known before the statement runs
        query::relation const* values;  ///< the VALUES list that it stands in, which is computed row by row; or null

        bool conflicts_with(sequence_use const& other) const {
            if (values != nullptr && values == other.values) return false;
            return sequence == 0 || other.sequence == 0 || sequence == other.sequence;
        }
    };

    /// Whether the only side effects are calls of `nextval`, and nothing else in the statement can use their sequences.
    bool only_numbers_rows() {
        if (only_numbers_rows_) return *only_numbers_rows_;
        std::vector<sequence_use> uses;
        bool only = true;
        auto const on_relation = [&](query::relation const& r) {
            only = only && !runs_row_triggers(r);
            plan::for_each_expression(q_, r, [&](query::node e) { only = only && add_sequence_uses(e, r, uses); });
        };
        plan::deep_walk(q_, on_relation, [](query::node) {}).from_relation(q_.root);
        // Locks are no obstacle: they are taken for all rows of a statement that is read to its end.
        return *(only_numbers_rows_ = only);
    }

    /// Returns false if the expression has any other side effect, or if one of its calls conflicts with an earlier one.
    bool add_sequence_uses(query::node number, query::relation const& owner, std::vector<sequence_use>& uses) const {
        query::expression const& e = q_.expressions[number];
        if (e.kind == query::expression_kind::call && e.function == function_id::call_stable_routine) return false;
        if (plan::is_side_effect(e)) {
            if (e.function != function_id::nextval && e.function != function_id::nextval_oid) return false;
            sequence_use const use{sequence_of(q_.list(e.arguments)[0]),
                                   owner.kind == query::relation_kind::values ? &owner : nullptr};
            if (std::ranges::any_of(uses, [&](sequence_use const& other) { return use.conflicts_with(other); }))
                return false;
            auto const is_same = [&](sequence_use const& other) { return other.sequence == use.sequence; };
            if (std::ranges::none_of(uses, is_same)) uses.push_back(use);
        }
        bool only = true;
        plan::for_each_operand(q_, e, [&](query::node part) { only = only && add_sequence_uses(part, owner, uses); });
        return only;
    }

    std::uint64_t sequence_of(query::node argument) const {
        query::expression const& e = q_.expressions[argument];
        if (!is_object_id(e.type.id)) return 0;
        if (e.kind == query::expression_kind::cast) return sequence_of(q_.list(e.arguments)[0]);
        return e.kind == query::expression_kind::literal ? q_.literals[e.detail].low : 0;
    }

    /// Whether `r` changes a table with triggers that run, or are tested, between one row and the next.
    bool runs_row_triggers(query::relation const& r) const {
        if (r.kind == query::relation_kind::table || r.table == query::none) return false;
        return std::ranges::any_of(tables_[r.table].layout->table->triggers, [](schema::trigger_descriptor const& t) {
            return t.each_row && (t.before || !t.condition.empty());
        });
    }

    query::query_view q_;
    std::vector<table_binding> const& tables_;
    bool has_side_effects_;
    std::optional<bool> only_numbers_rows_;
};

}  // namespace phantomdb::exec
