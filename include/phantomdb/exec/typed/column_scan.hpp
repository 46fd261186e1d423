/// @file Defines `column_scan`, the typed scan of a columnar table or index, together with its filter.
///
/// 1. Comparisons of a member with a constant run in the library, on the stored codes (column_reader.hpp).
///    So do the key filters of the joins above (key_filters.hpp).
/// 2. Other tests that are cheap and cannot fail make a selection, in a loop without branches.
/// 3. The remaining predicates and all operators above are fused into one loop over the selected rows.
#pragma once

#include <phantomdb/base/config.hpp>
#include <phantomdb/exec/typed/narrowing.hpp>
#include <phantomdb/exec/typed/scan.hpp>
#include <phantomdb/exec/typed/vector_cells.hpp>

#include <array>
#include <bit>
#include <cstdint>
#include <type_traits>

namespace phantomdb::exec::detail {

inline constexpr std::size_t most_key_filters = 6;

/// Returns the side of a predicate that is a member of `source`, if step 1 can test it. Otherwise it returns -1.
constexpr int tested_side(query::query_view const& q, node number, node source) {
    using query::expression_kind;
    query::expression const& test = q.expressions[number];
    if (plan::comparison_of(q, test) == plan::comparison::no) return -1;
    for (int side = 0; side < 2; ++side) {
        query::expression const& member = q.expressions[q.lists[test.arguments.first + side]];
        query::expression const* other = &q.expressions[q.lists[test.arguments.first + 1 - side]];
        type_id const type = member.type.id;
        if (member.kind != expression_kind::column || member.source != source ||
            (physical_of(type) != physical::integer && type != type_id::numeric) ||
            (other->type.id != type && !(is_integer(type) && is_integer(other->type.id))))
            continue;
        // The value is computed before the first row, so it must not fail.
        if (other->kind == expression_kind::cast && type == type_id::numeric && other->type.modifier < 0 &&
            is_integer(q.expressions[q.lists[other->arguments.first]].type.id))
            other = &q.expressions[q.lists[other->arguments.first]];
        if (other->kind == expression_kind::column ? other->source != source
                                                   : other->kind <= expression_kind::parameter)
            return side;
    }
    return -1;
}

template <class Scope, node N>
constexpr bool is_column_scan() {
    if constexpr (!plan_at<Scope, N>.reads_columns()) return false;
    else return can_narrow<Scope, N> && std::is_same_v<typename Scope::tables::reader, stored_reader>;
}

/// Returns whether an operator reads the rows of its left input without keeping them.
constexpr bool only_reads_left(query::query_view const& q, plan::plan_node const& p) {
    using enum plan::operator_kind;
    if (p.kind == aggregate) return q.relations[p.relation].expressions.count == 0;
    return p.kind == filter ||
           ((p.kind == hash_join || p.kind == lookup_join) && !p.mirrored && p.join != query::join_kind::full_outer);
}

template <class Scope, node N>
constexpr bool has_vector_rows() {
    constexpr auto const& p = plan_at<Scope, N>;
    if constexpr (p.kind == plan::operator_kind::table_scan) return is_column_scan<Scope, N>();
    else if constexpr (p.kind == plan::operator_kind::aggregate || !only_reads_left(Scope::query.view(), p))
        return false;
    else return has_vector_rows<Scope, p.left>();
}

/// Returns whether the rows of plan node N refer to vectors, and the operator above may keep them.
template <class Scope, node N>
constexpr bool must_copy_vector_rows() {
    if constexpr (!has_vector_rows<Scope, N>()) return false;
    else
        return !holds_for_any(Scope::plan.nodes, [](plan::plan_node const& above) {
            return above.left == N && only_reads_left(Scope::query.view(), above);
        });
}

template <class Scope, node N>
struct column_scan {
    static constexpr auto const& p = plan_at<Scope, N>;
    static constexpr node source = relation_at<Scope, p.relation>.source;

    enum class step { stored_codes, selection, fused };
    static constexpr step step_of(node conjunct) {
        if (tested_side(Scope::query.view(), conjunct, source) >= 0) return step::stored_codes;
        return is_cheap_test(Scope::query.view(), conjunct) ? step::selection : step::fused;
    }
    static constexpr std::size_t count_of(step wanted) {
        std::size_t count = 0;
        for (node const conjunct : Scope::plan.view().list(p.filter)) count += step_of(conjunct) == wanted ? 1 : 0;
        return count;
    }

    /// These members are decoded.
    static constexpr std::uint64_t mask = [] {
        auto masks = read_columns<Scope>;
        for (node const conjunct : Scope::plan.view().list(p.filter)) {
            if (tested_side(Scope::query.view(), conjunct, source) < 0)
                mark_columns(Scope::query.view(), conjunct, none, masks.data());
        }
        return masks[source];
    }();
    static constexpr auto members = [] {
        std::array<vector_member, std::popcount(mask)> list{};
        for (std::size_t i = 0; i < list.size(); ++i) {
            auto const number = static_cast<std::size_t>(nth_column(mask, i));
            list[i] = {number, Scope::query.view().columns_of(source)[number].type};
        }
        return list;
    }();

    using row = source_row<source, vector_cells<Scope, source, mask>>;
    using flow = row_flow<row>;

    schema::table_layout const* layout;
    scan_start<Scope, N> bounds{};
    std::array<member_filter, most_key_filters> key_filters{};  ///< The nearest join has the first one.

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        std::array<member_test, count_of(step::stored_codes)> tests;
        with_nodes<Scope::plan, p.filter>([&]<node... E>() {
            [[maybe_unused]] member_test* next = tests.data();
            (add_test<E>(context, next), ...);
        });
        vector_request const request{*layout, p.access, p.index, bounds.evaluate(context), members, tests, key_filters};
        return read_vectors(context.view, request, [&](typed_batch batch) {
            context.call.check_cancelled();
            context.call.memory.reset();
            return pass(context, batch, sink);
        });
    }

private:
    template <node E, class Context>
    static void add_test([[maybe_unused]] Context& context, [[maybe_unused]] member_test*& next) {
        if constexpr (constexpr int side = tested_side(Scope::query.view(), E, source); side >= 0) {
            constexpr auto const& member = expression_at<Scope, argument_at<Scope, E, side>>;
            constexpr plan::comparison stated = plan::comparison_of(Scope::query.view(), expression_at<Scope, E>);
            *next++ = {{static_cast<std::size_t>(member.column), member.type},
                       side == 0 ? stated : plan::mirrored(stated),
                       to_nullable_datum(evaluate<Scope, argument_at<Scope, E, 1 - side>>(context, empty_row{}))};
        }
    }

    template <step Step, node E, class Context>
    [[gnu::always_inline]] static bool holds_in([[maybe_unused]] Context& context, [[maybe_unused]] row const& unit) {
        if constexpr (step_of(E) == Step) return holds(evaluate<Scope, E>(context, unit));
        else return true;
    }
    template <step Step, class Context, std::size_t... I>
    [[gnu::always_inline]] static bool passes([[maybe_unused]] Context& context, [[maybe_unused]] row const& unit,
                                              std::index_sequence<I...>) {
        constexpr auto first = static_cast<std::size_t>(p.filter.first);
        if constexpr (Step == step::selection)
            return (1U & ... & unsigned{holds_in<Step, Scope::plan.lists[first + I]>(context, unit)}) != 0;
        else return (... && holds_in<Step, Scope::plan.lists[first + I]>(context, unit));
    }

    template <class Context, class Sink>
    static flow_signal pass(Context& context, typed_batch batch, Sink& sink) {
        constexpr std::make_index_sequence<static_cast<std::size_t>(p.filter.count)> conjuncts;
        // No store can change a local copy, so the addresses of the vectors can stay in registers.
        std::array<typed_vector, members.size()> vectors;
        copy_first(batch.vectors, vectors.size(), vectors.data());
        std::array<std::uint16_t, count_of(step::selection) != 0 ? chunk_capacity : 0> selection;
        if constexpr (!selection.empty()) {
            std::size_t kept = 0;
            for (std::size_t i = 0; i < batch.count; ++i) {
                selection[kept] = batch.selection[i];
                kept += passes<step::selection>(context, row{{vectors.data(), batch.selection[i]}}, conjuncts) ? 1 : 0;
            }
            batch = {nullptr, selection.data(), kept};
        }
        return with_copied_states(context, sink, [&](auto& into) {
            auto const loop = [&](auto const row_at) {
                for (std::size_t i = 0; i < batch.count; ++i) {
                    row unit{{vectors.data(), row_at(i)}};
                    if (passes<step::fused>(context, unit, conjuncts) && into(unit) == flow_signal::stop)
                        return flow_signal::stop;
                }
                return flow_signal::more;
            };
            // Sums over neighboring rows get a second loop, which the compiler can vectorize.
            if constexpr (requires { sink.copied_states(); }) {
                if (batch.count != 0 && batch.selection[batch.count - 1] == batch.count - 1)
                    return loop([](std::size_t i) { return i; });
            }
            return loop([&](std::size_t i) -> std::size_t { return batch.selection[i]; });
        });
    }
};

}  // namespace phantomdb::exec::detail
