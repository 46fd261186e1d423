#pragma once

#include <phantomdb/exec/vector/spill/batches.hpp>

namespace phantomdb::exec {

void sorted_batch::add(dynamic_context& context, chunk const& unit) {
    order_.prepare(context, unit);
    chunk_flow::for_each(unit, [&](chunk_row const& row) {
        key_.clear();
        order_.append(context, key_, row);
        if (rows_.admits(key_)) rows_.add(key_, encoder_.encode([&](std::size_t column) { return row.at(column); }));
    });
}

grouped_batch::grouped_batch(recipe& shared, dynamic_context const& context, std::int64_t)
    : recipe_(shared),
      grant_(shared.may_spill ? context.spill() : nullptr),
      states_(std::in_place, shared.aggregates),
      groups_(shared.keys.make_table()) {
    if (shared.keys.size() == 0) states_->grow(1);
}

void grouped_batch::add(dynamic_context& context, chunk const& unit) {
    chunk_flow::key_reader& keys = recipe_.keys;
    chunk_aggregates::states& states = *states_;
    if (keys.size() == 0) return states.add_all(context, unit);
    std::span<column_vector const> const values = keys.evaluate(context, unit);
    auto const has_room = [&] {
        std::size_t const needed = peak_bytes(groups_) + states.peak_bytes();
        if (grant_.covers(needed + lookup_.bytes())) return true;
        lookup_.give_up_array();
        return grant_.covers(needed);
    };
    if (recipe_.is_clustered) {
        group_lookup::assign_clustered(values, unit, groups_.policy(), states.group_numbers());
    } else if (deferred_ == nullptr && has_room()) {
        lookup_.assign(values, unit, groups_, states.group_numbers());
    } else {
        keys.hash(unit);
        keys.prefetch(groups_, unit);
        return add_or_defer(context, keys.keyed(unit));
    }
    states.grow(groups_.policy().kept().size());
    states.add(context, unit);
}

void grouped_batch::add_or_defer(dynamic_context& context, keyed_chunk const& input) {
    if (deferred_ == nullptr)
        deferred_ = std::make_unique<deferred_rows>(recipe_.input, recipe_.types, context.spill());
    auto const has_group = [&](chunk_row const& row) {
        std::uint32_t const group = groups_.find(input.key(row.number));
        if (group == group_slots::none) deferred_->defer(input, row.number);
        else states_->assign(row, group);
        return group != group_slots::none;
    };
    auto const aggregate = [&](chunk& rows) {
        states_->add(context, rows);
        return flow_signal::more;
    };
    chunk unit = input.rows;
    chunk_flow::keep_rows(unit, has_group, aggregate);
}

bool grouped_batch::finish(dynamic_context& context, chunk_output& output) {
    for (std::size_t group = 0; group < states_->size(); ++group) {
        if (!output.put(states_->row(context, groups_, group))) return false;
    }
    if (!output.flush()) return false;
    if (deferred_ == nullptr) return true;
    aggregate_deferred(context);
    return deferred_->pass_results(output);
}

void grouped_batch::clear() {
    states_.emplace(recipe_.aggregates);
    groups_ = recipe_.keys.make_table();
    lookup_ = group_lookup();
    grant_.release();
}

void grouped_batch::aggregate_deferred(dynamic_context& context) {
    clear();
    std::vector<std::int64_t> first_positions;
    auto const take = [&](dynamic_context& inner, keyed_chunk const& input) {
        chunk_flow::for_each(input.rows, [&](chunk_row const& row) {
            auto const [group, is_new] = groups_.insert(input.key(row.number));
            if (is_new) first_positions.push_back(deferred_rows::position_of(input.rows, row.number));
            states_->assign(row, group);
        });
        states_->grow(groups_.size());
        states_->add(inner, input.rows);
    };
    auto const end_batch = [&](dynamic_context& inner) {
        for (std::size_t group = 0; group < first_positions.size(); ++group)
            deferred_->add_result(first_positions[group], states_->row(inner, groups_, group));
        first_positions.clear();
        clear();
    };
    deferred_->replay(context, take, end_batch);
}

}  // namespace phantomdb::exec
