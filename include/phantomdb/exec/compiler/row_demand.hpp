/// @file Defines `demand_on`, which tells an operator how its rows are read, and thus how it may spill.
#pragma once

#include <phantomdb/exec/window_partition.hpp>
#include <phantomdb/plan/plan.hpp>

namespace phantomdb::exec {

enum class row_demand : std::uint8_t {
    streamed,  ///< Each row passes at once to a LIMIT or out of the plan, so the reader may stop early.
    all,       ///< An operator above reads all rows first.
    any_order  ///< An aggregate reads all rows, and its values do not depend on their order.
};

inline row_demand demand_on(query::query_view const& query, plan::plan_view const& plan, query::node number) {
    using kind = plan::operator_kind;
    bool is_consumed = false, needs_order = false;
    auto const is_order_free = [&](query::node call) {
        query::expression const& e = query.expressions[call];
        // Equal values can be written differently, as 1.0 and 1.00 or 0 and -0 are.
        std::string_view const name = signature_of(e.aggregate).name;
        if ((name == "min" || name == "max") && physical_of(e.type.id) != physical::integer) return false;
        return e.type.id != type_id::interval && physical_of(e.type.id) != physical::text &&
               merges_exactly(e.aggregate);
    };
    // An operator comes after its inputs in the plan.
    for (query::node above = number + 1; above < static_cast<query::node>(plan.nodes.size()); ++above) {
        plan::plan_node const& parent = plan.nodes[above];
        if (parent.left != number && parent.right != number) continue;
        if (parent.kind == kind::limit || (parent.kind == kind::apply_join && parent.right == number)) break;
        bool const keeps_right = parent.kind == kind::hash_join || parent.kind == kind::loop_join;
        bool const is_blocking =
            parent.kind == kind::window ||
            ((parent.kind == kind::sort || parent.kind == kind::aggregate) && parent.left_keys.count == 0);
        if (is_blocking) {
            needs_order = needs_order || parent.kind != kind::aggregate ||
                          !holds_for_all(query.list(query.relations[parent.relation].aggregates), is_order_free);
            return needs_order ? row_demand::all : row_demand::any_order;
        }
        is_consumed |= keeps_right && parent.right == number;
        needs_order |= !keeps_right && parent.kind != kind::lookup_join && parent.kind != kind::project &&
                       parent.kind != kind::filter;
        number = above;
    }
    return is_consumed ? row_demand::all : row_demand::streamed;
}

}  // namespace phantomdb::exec
