/// @file Defines `seekable_scan`, a scan of the store that can skip ahead.
#pragma once

#include <phantomdb/table/sql_transaction.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <string>

namespace phantomdb::postings {

/// Borrows the view. The current entry is valid until the scan moves.
class seekable_scan {
public:
    seekable_scan(exec::sql_view const& view, std::string_view from, std::string to) : view_(view), to_(std::move(to)) {
        restart(from);
    }

    bool is_valid() const { return position_ < count_; }
    std::string_view key() const { return entries_[position_].key; }
    std::string_view value() const { return entries_[position_].value; }

    void next() {
        if (++position_ == count_) fill();
    }
    /// Moves to the first key that is not below `target`, but never backwards. `target` must not point into the scan.
    void seek(std::string_view target) {
        if (!is_valid()) return;
        if (entries_[count_ - 1].key < target) return restart(target);
        while (key() < target) ++position_;
    }
    void restart(std::string_view from) {
        position_ = count_ = 0;
        if (from >= to_) return;
        scan_.emplace(view_.scan(from, to_));
        // SERIALIZABLE counts every entry of a batch as read.
        batch_ = view_.is_tracked() ? 1 : 8;
        fill();
    }

private:
    void fill() {
        position_ = 0;
        count_ = scan_->next_chunk(std::span(entries_).first(batch_));
        batch_ = std::min(batch_ * 2, entries_.size());
    }

    exec::sql_view const& view_;
    std::string to_;
    std::optional<exec::sql_view::scan_type> scan_;
    std::array<storage::slice, 32> entries_;
    std::size_t position_ = 0, count_ = 0, batch_ = 0;
};

}  // namespace phantomdb::postings
