/// @file Defines `flagging_joiner`, which pairs typed rows in the joins that return rows of the kept side by themselves.
///
/// These are the full join, and the mirrored left, semi and anti joins, whose outer side is the hashed one.
#pragma once

#include <phantomdb/exec/typed/row_flow.hpp>

#include <cstddef>
#include <cstdint>
#include <type_traits>

namespace phantomdb::exec {

/// It has the interface of `row_joiner`, and a flag for each kept row that has found a partner.
template <query::join_kind Kind, class Left, class Right, class Condition>
class flagging_joiner {
    static constexpr bool is_full = Kind == query::join_kind::full_outer;
    static constexpr bool is_test = Kind == query::join_kind::semi || Kind == query::join_kind::anti;

public:
    using row = std::conditional_t<is_test, Right,
                                   joined_row<outer_row<Left>, std::conditional_t<is_full, outer_row<Right>, Right>>>;

    explicit flagging_joiner(Condition& condition) : condition_(condition) {}

    void begin(Left const& unit) {
        unit_ = &unit;
        has_partner_ = false;
    }
    bool wants_more(Left const&) const { return true; }

    template <class Context, class Sink>
    flow_signal candidate(Context& context, Left const& left, Right const& right, std::size_t number,
                          [[maybe_unused]] Sink& sink) {
        flags_.extend(number + 1);
        if (is_test && flags_[number]) return flow_signal::more;
        if (!condition_(context, joined_row<Left, Right>{left, right})) return flow_signal::more;
        has_partner_ = flags_[number] = true;
        if constexpr (is_test) return flow_signal::more;
        else return pass({{left, false}, kept_side(right)}, sink);
    }
    template <class Context, class Sink>
    flow_signal end(Context&, [[maybe_unused]] Sink& sink) {
        if constexpr (is_full) return has_partner_ ? flow_signal::more : pass({{*unit_, false}, {}}, sink);
        else return flow_signal::more;
    }
    template <class Context, class Store, class Sink>
    flow_signal unmatched_right(Context&, Store& rows, Sink& sink) {
        flags_.extend(rows.size());
        for (std::size_t number = 0; number < rows.size(); ++number) {
            if (flags_[number] != (Kind == query::join_kind::semi)) continue;
            flow_signal signal = flow_signal::more;
            if constexpr (is_test) signal = pass(rows[number], sink);
            else signal = pass({{}, kept_side(rows[number])}, sink);
            if (signal == flow_signal::stop) return signal;
        }
        return flow_signal::more;
    }

private:
    static auto kept_side(Right const& right) {
        if constexpr (is_full) return outer_row<Right>{right, false};
        else return right;
    }
    template <class Sink>
    static flow_signal pass(row unit, Sink& sink) {
        return sink(unit);
    }

    Condition& condition_;
    object_list<bool> flags_;
    Left const* unit_ = nullptr;
    bool has_partner_ = false;
};

template <query::join_kind Kind, class Left, class Right, class Condition>
struct flagging_joiners {
    using joiner = flagging_joiner<Kind, Left, Right, Condition>;
    using flow = row_flow<typename joiner::row>;
    Condition condition;
    joiner make() { return joiner(condition); }
};

}  // namespace phantomdb::exec
