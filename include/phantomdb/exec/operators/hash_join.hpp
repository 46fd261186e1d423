/// @file Defines `hash_join`: keeps the right side by key, then looks up each left row.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/row_chains.hpp>
#include <phantomdb/query/ir.hpp>

#include <cstdint>

namespace phantomdb::exec {

/// 1. Run the right side; keep its rows, chained per distinct key. Rows with a null in the key match nothing.
/// 2. Run the left side; each row's key leads to its chain; every link is a candidate for the joiner, which knows the kind of
///    join and the rest of the condition.
/// 3. A full or mirrored join then passes on the right rows nothing matched.
///
/// The `Overflow` handles a right side that outgrows its memory (exec/flow.hpp).
template <class Left, class Right, class LeftKeys, class RightKeys, class Rows, class Joiner, class Overflow>
struct hash_join {
    using flow = typename Joiner::flow;

    Left left;
    Right right;
    LeftKeys left_keys;
    RightKeys right_keys;
    Rows rows;      ///< how right rows are kept: `make()`
    Joiner joiner;  ///< how rows are paired: `make()`
    bool full = false;
    [[no_unique_address]] Overflow overflow{};

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        auto kept = rows.make();
        auto groups = right_keys.make_table();
        row_chains chains;
        [[maybe_unused]] auto spill = overflow.make(context);
        right.run(context, [&](auto& unit) {
            right_keys.prepare(context, unit);
            Right::flow::for_each(unit, [&](auto const& row) {
                auto&& key = right_keys.get(context, row);
                bool null = RightKeys::is_null(key);
                if (null && !full) return;
                if constexpr (Overflow::kind == overflow_kind::extends_table) {
                    if (!kept.has_room(context.call, groups.policy().bytes()))
                        return spill.add(kept, groups, key, row, full);
                    kept.push_resident(row);
                } else {
                    kept.push(context, row);
                }
                if (null) chains.add();
                else chains.add(groups.insert(key).first);
            });
            return flow_signal::more;
        });
        chains.settle();
        if constexpr (requires { groups.settle(); }) groups.settle();
        if constexpr (requires { LeftKeys::filter(left, groups, true); })
            LeftKeys::filter(left, groups, !kept.beyond().is_active());

        auto pairs = joiner.make();
        if constexpr (requires { pairs.needs_right(); }) {
            if (kept.size() == 0 && pairs.needs_right()) return flow_signal::more;
        }
        flow_signal answer = left.run(context, [&](auto& unit) {
            left_keys.prepare(context, unit);
            pairs.begin(unit);
            flow_signal signal = flow_signal::more;
            Left::flow::for_each(unit, [&](auto const& row) {
                if (signal == flow_signal::stop) return;
                auto&& key = left_keys.get(context, row);
                if (LeftKeys::is_null(key)) return;
                std::uint32_t group = groups.find(key);
                if constexpr (Overflow::kind == overflow_kind::extends_table) {
                    // Both kinds of partners share one call, because the rest of the plan is inlined into it.
                    std::uint32_t at = group == groups.none ? chains.end : chains.first(group);
                    for (bool is_first = true; signal == flow_signal::more && pairs.wants_more(row);) {
                        typename Right::flow::row const* partner = nullptr;
                        std::size_t number = at;
                        if (at != chains.end) {
                            partner = &kept.resident(std::exchange(at, chains.next(at)));
                        } else {
                            if (!kept.beyond().is_active()) return;
                            partner = spill.next(kept, groups, key, std::exchange(is_first, false));
                            if (partner == nullptr) return;
                            number = spill.number();
                        }
                        signal = pairs.candidate(context, row, *partner, number, sink);
                    }
                } else if (group != groups.none) {
                    for (std::uint32_t at = chains.first(group); at != chains.end && pairs.wants_more(row);
                         at = chains.next(at)) {
                        signal = pairs.candidate(context, row, kept[at], at, sink);
                        if (signal == flow_signal::stop) return;
                    }
                }
            });
            return signal == flow_signal::stop ? signal : pairs.end(context, sink);
        });
        if (!full || answer == flow_signal::stop) return answer;
        return pairs.unmatched_right(context, kept, sink);
    }
};

}  // namespace phantomdb::exec
