#pragma once

#include <phantomdb/exec/vector/spill/set_filter.hpp>

namespace phantomdb::exec {

keyed_chunk set_filter::with_keys(chunk const& rows) {
    auto const keys = std::span(rows.columns).first(layout_.keys.size());
    hash_keys(keys, layout_.keys, rows, hashes_);
    return {rows, keys, hashes_};
}

void set_filter::check_memory() {
    if (deferred_ != nullptr || later_keys_ != nullptr) return;
    if (grant_.covers(peak_bytes(groups_) + 2 * sizeof(std::uint64_t) * right_counts_.size())) return;
    if (layout_.is_streamed && !intersects_ && !keeps_duplicates_)
        later_keys_ = std::make_unique<row_set>(layout_.keys, account_);
    else deferred_ = std::make_unique<deferred_rows>(layout_, layout_.columns, account_);
}

bool set_filter::insert_later(hashed_key const& key) {
    if (groups_.find(key) != group_slots::none) return false;
    std::vector<nullable_datum> cells(key.size());
    for (std::size_t i = 0; i < cells.size(); ++i) cells[i] = key[i];
    return later_keys_->insert(cells);
}

void set_filter::clear() {
    groups_ = group_table<datum_keys>(datum_keys(layout_.keys));
    right_counts_ = std::vector<std::uint64_t>();
    grant_.release();
}

bool set_filter::is_deferred(keyed_chunk const& input, std::size_t row) {
    if (deferred_ == nullptr || groups_.find(input.key(row)) != group_slots::none) return false;
    deferred_->defer(input, row);
    return true;
}

void set_filter::count(hashed_key const& key) {
    if (later_keys_ != nullptr) return static_cast<void>(insert_later(key));
    std::uint32_t const group = groups_.insert(key).first;
    if (group >= right_counts_.size()) right_counts_.resize(group + std::size_t{1});
    ++right_counts_[group];
}

bool set_filter::passes(hashed_key const& key) {
    if (later_keys_ != nullptr) return insert_later(key);
    if (!intersects_ && !keeps_duplicates_) return groups_.insert(key).second;
    std::uint32_t const group = groups_.find(key);
    if (group == group_slots::none || right_counts_[group] == 0) return !intersects_;
    right_counts_[group] = keeps_duplicates_ ? right_counts_[group] - 1 : 0;
    return intersects_;
}

void set_filter::add_right(keyed_chunk const& input) {
    check_memory();
    for (std::size_t i = 0; i < input.rows.count; ++i) {
        if (is_deferred(input, input.rows.row(i))) ++deferred_right_rows_;
        else count(input.key(input.rows.row(i)));
    }
}

std::vector<std::uint16_t> const& set_filter::add_left(keyed_chunk const& input) {
    check_memory();
    selection_.clear();
    for (std::size_t i = 0; groups_.size() > 8192 && i < input.rows.count; ++i)
        groups_.prefetch(input.key(input.rows.row(i)).hash);
    for (std::size_t i = 0; i < input.rows.count; ++i) {
        std::size_t const row = input.rows.row(i);
        if (is_deferred(input, row) || !passes(input.key(row))) continue;
        if (deferred_ == nullptr) selection_.push_back(static_cast<std::uint16_t>(row));
        else deferred_->add_result(deferred_->next_position(), chunk_row{&input.rows, row});
    }
    return selection_;
}

flow_signal set_filter::finish(dynamic_context& context, chunk_sink sink) {
    if (deferred_ == nullptr) return flow_signal::more;
    clear();
    auto const take = [&](dynamic_context&, keyed_chunk const& input) {
        for (std::size_t row = 0; row < input.rows.count; ++row) {
            std::int64_t const position = deferred_rows::position_of(input.rows, row);
            if (position < deferred_right_rows_) count(input.key(row));
            else if (passes(input.key(row))) deferred_->add_result(position, chunk_row{&input.rows, row});
        }
    };
    deferred_->replay(context, take, [&](dynamic_context&) { clear(); });
    chunk_builder rows(layout_.columns);
    chunk_output output(context, rows, sink);
    deferred_->pass_results(output);
    return output.signal();
}

}  // namespace phantomdb::exec
