/// @file Defines `aggregate_input`, which applies DISTINCT and ORDER BY to the arguments of an aggregate call.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/spill/set_filter.hpp>
#include <phantomdb/functions/aggregate.hpp>

namespace phantomdb::exec {

/// Lives as long as the states of its groups. Its own rows have the arguments, the group number and the sort key.
class aggregate_input {
public:
    /// `order` is borrowed, and may be null.
    aggregate_input(aggregate_kernel const& functions, std::vector<sql_type> const& argument_types, bool is_distinct,
                    chunk_flow::order_reader* order, storage::spill_account* account);

    /// `work` names the states, which the arguments reach now or in `finish`.
    void add(dynamic_context& context, chunk const& rows, std::span<column_vector const> arguments,
             aggregate_rows const& work);
    void finish(dynamic_context& context, std::byte* states, std::size_t stride);

private:
    void sort_or_apply(dynamic_context& context, chunk const& rows, std::byte* states, std::size_t stride);
    void apply(dynamic_context& context, chunk const& rows, std::byte* states, std::size_t stride);

    aggregate_kernel const& functions_;
    chunk_flow::order_reader* order_;
    std::size_t width_;
    keyed_layout layout_;
    row_encoder encoder_;
    std::optional<set_filter> seen_;
    storage::record_sorter sorted_;
    chunk rows_;
    wide_inputs wide_arguments_;
    std::vector<datum> group_cells_, key_cells_;
    std::vector<std::uint32_t> groups_;
    arena key_memory_;
};

}  // namespace phantomdb::exec
