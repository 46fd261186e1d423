/// @file Defines `window_rows`: window functions and aggregates over frames.
/// exec/window_frames.hpp has the algorithm.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/window_partition.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

struct window_call {
    query::window_function function = query::window_function::no_function;
    chunk_aggregate aggregate;  ///< used where `function` is no_function
    expression_row arguments;
    std::vector<sql_type> argument_types;
    conjunction filter;
    bool filtered = false;
    bool may_merge = false;  ///< See `merges_exactly`.
    sql_type result{};
};

/// The offset of one end of a frame.
struct window_bound {
    any_expression count;                           ///< ROWS and GROUPS: int8, the same for all rows
    std::optional<chunk_flow::order_reader> value;  ///< RANGE: what the end of a row's frame has in the ORDER BY column

    /// How many rows or groups; 0 where there is none. `end` names the bound in errors.
    std::int64_t distance(dynamic_context& context, char const* end) {
        if (!count) return 0;
        chunk one;
        one.count = 1;
        return checked_frame_offset(cell_at(count->evaluate(context, one), 0), end);
    }
};

/// Owns the numbered states of one aggregate. Adding a state moves the others, which `aggregate_kernel` allows.
class window_states {
public:
    explicit window_states(aggregate_kernel const& functions)
        : kernel_(functions), stride_((functions.size + sizeof(block) - 1) / sizeof(block)) {
        PHANTOMDB_ASSERT(functions.alignment <= alignof(block));
    }
    window_states(window_states const&) = delete;
    window_states& operator=(window_states const&) = delete;
    ~window_states() {
        for (std::size_t state = 0; kernel_.destroy != nullptr && state < count_; ++state) kernel_.destroy(at(state));
    }

    std::byte* at(std::size_t state) { return reinterpret_cast<std::byte*>(blocks_.data() + state * stride_); }

    void restart(std::size_t state) {
        if (state == count_) blocks_.resize((count_ + 1) * stride_);
        else if (kernel_.destroy != nullptr) kernel_.destroy(at(state));
        kernel_.init(at(state));
        count_ = std::max(count_, state + 1);
    }

private:
    struct alignas(16) block {
        std::byte bytes[16];
    };

    aggregate_kernel const& kernel_;
    std::size_t stride_, count_ = 0;
    std::vector<block> blocks_;
};

struct window_rows {
    any_operator child;
    std::vector<sql_type> types;      ///< of the child's columns
    std::vector<sql_type> all_types;  ///< the child's columns, then the results
    chunk_flow::order_reader partition, order;
    query::frame frame;
    window_bound start, end;
    std::vector<window_call> calls;

    /// It is defined in exec/vector/operators/window_run.ipp.
    flow_signal run(dynamic_context& context, chunk_sink sink);
};

}  // namespace phantomdb::exec
