#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/mvcc/bulk_locks.hpp>
#include <phantomdb/storage/spill/spill_file.hpp>

#include <algorithm>

namespace phantomdb::mvcc {

bulk_locks::step_list bulk_locks::live_steps(std::string_view value) const {
    step_list steps;
    while (!value.empty()) {
        auto const mode = static_cast<lock_mode>(value.front());
        value.remove_prefix(1);
        std::uint64_t serial = 0;
        if (!codec::take_varint(value, serial) || steps.count == steps.items.size())
            storage::throw_damaged_spill_file();
        auto const range =
            std::ranges::partition_point(ranges_, [serial](live_range const& r) { return r.end + r.shift <= serial; });
        if (range == ranges_.end() || serial < range->first + range->shift) break;
        steps.items[steps.count++] = {mode, serial - range->shift, serial};
    }
    return steps;
}

bulk_locks::step_list bulk_locks::find(std::string_view key) const {
    if (key > greatest_key_ || key < least_key_) return {};
    auto const entry = tree_.get(key);
    return entry ? live_steps(entry->value) : step_list();
}

void bulk_locks::add(std::string_view key, step_list const& earlier, lock_mode mode, std::size_t number) {
    std::string value;
    for (step const& weaker : earlier.all())
        codec::append_varint(value += static_cast<char>(weaker.mode), weaker.serial);
    codec::append_varint(value += static_cast<char>(mode), number + shift_);
    if (ranges_.empty() || ranges_.back().shift != shift_) ranges_.push_back({number, number, shift_});
    if (least_key_.empty() || key < least_key_) least_key_ = key;
    if (key > greatest_key_) greatest_key_ = key;
    tree_.put(key, value, 1);
    ranges_.back().end = number + 1;
}

void bulk_locks::release_since(std::size_t mark, std::size_t count) noexcept {
    while (!ranges_.empty() && ranges_.back().first >= mark) ranges_.pop_back();
    if (!ranges_.empty()) ranges_.back().end = std::min(ranges_.back().end, mark);
    shift_ += count - mark;
}

void bulk_locks::for_each(function_ref<void(std::string_view, lock_mode)> visit) {
    storage::write_snapshot const snapshot = tree_.snapshot();
    storage::write_cursor cursor = snapshot.cursor();
    for (cursor.seek({}); cursor.valid(); cursor.next()) {
        if (step_list const steps = live_steps(cursor.value()); !steps.empty()) visit(cursor.key(), steps.mode());
    }
}

void bulk_locks::keep_within_budget(std::mutex& table_mutex) {
    tree_.keep_within_budget(account_.get(), [&](function_ref<void()> install) {
        std::lock_guard const hold(table_mutex);
        install();
    });
}

}  // namespace phantomdb::mvcc
