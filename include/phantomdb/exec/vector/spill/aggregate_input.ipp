#pragma once

#include <phantomdb/exec/vector/spill/aggregate_input.hpp>

namespace phantomdb::exec {

namespace {

keyed_layout aggregate_input_layout(std::vector<sql_type> types, bool is_ordered) {
    types.push_back({type_id::int8});
    keyed_layout layout{types, types, true};
    if (is_ordered) layout.columns.push_back({type_id::bytea});
    return layout;
}

}  // namespace

aggregate_input::aggregate_input(aggregate_kernel const& functions, std::vector<sql_type> const& argument_types,
                                 bool is_distinct, chunk_flow::order_reader* order, storage::spill_account* account)
    : functions_(functions),
      order_(order),
      width_(argument_types.size()),
      layout_(aggregate_input_layout(argument_types, order != nullptr)),
      encoder_(layout_.keys),
      sorted_(account) {
    if (is_distinct) seen_.emplace(layout_, account);
}

void aggregate_input::add(dynamic_context& context, chunk const& rows, std::span<column_vector const> arguments,
                          aggregate_rows const& work) {
    group_cells_.resize(std::max(group_cells_.size(), rows.row(rows.count - 1) + 1));
    for (std::size_t i = 0; work.groups != nullptr && i < rows.count; ++i)
        group_cells_[rows.row(i)] = datum{std::int64_t{work.groups[rows.row(i)]}};
    rows_.columns.assign(arguments.begin(), arguments.end());
    rows_.columns.push_back({group_cells_.data(), nullptr, 1, {type_id::int8}});
    rows_.selection = rows.selection;
    rows_.count = rows.count;
    if (order_ != nullptr) {
        order_->prepare(context, rows);
        key_cells_.resize(group_cells_.size());
        key_memory_.reset();
        std::string key;
        chunk_flow::for_each(rows, [&](chunk_row const& row) {
            key.clear();
            order_->append(context, key, row);
            key_cells_[row.number] = datum{key_memory_.copy(key)};
        });
        rows_.columns.push_back({key_cells_.data(), nullptr, 1, {type_id::bytea}});
    }
    if (seen_) {
        std::vector<std::uint16_t> const& fresh = seen_->add_left(seen_->with_keys(rows_));
        rows_.selection = fresh.data();
        rows_.count = fresh.size();
    }
    if (rows_.count != 0) sort_or_apply(context, rows_, work.states, work.stride);
}

void aggregate_input::sort_or_apply(dynamic_context& context, chunk const& rows, std::byte* states,
                                    std::size_t stride) {
    if (order_ == nullptr) return apply(context, rows, states, stride);
    chunk_flow::for_each(rows, [&](chunk_row const& row) {
        sorted_.add(row.at(width_ + 1).value.t, encoder_.encode([&](std::size_t column) { return row.at(column); }));
    });
}

void aggregate_input::apply(dynamic_context& context, chunk const& rows, std::byte* states, std::size_t stride) {
    groups_.resize(std::max(groups_.size(), rows.row(rows.count - 1) + 1));
    chunk_flow::for_each(
        rows, [&](chunk_row const& row) { groups_[row.number] = static_cast<std::uint32_t>(row.at(width_).value.i); });
    functions_.add(context.call, {wide_arguments_.of(std::span(rows.columns).first(width_), rows), rows.selection,
                                  rows.count, states, stride, groups_.data()});
}

void aggregate_input::finish(dynamic_context& context, std::byte* states, std::size_t stride) {
    arena scratch;
    dynamic_context inner = context.with_memory(scratch);
    auto take_distinct = [&](chunk& rows) {
        sort_or_apply(inner, rows, states, stride);
        return flow_signal::more;
    };
    if (seen_) seen_->finish(inner, take_distinct);
    if (order_ == nullptr) return;
    auto take_sorted = [&](chunk& rows) {
        apply(inner, rows, states, stride);
        return flow_signal::more;
    };
    chunk_builder rows(layout_.keys);
    chunk_output(inner, rows, take_sorted).put_all(sorted_);
}

}  // namespace phantomdb::exec
