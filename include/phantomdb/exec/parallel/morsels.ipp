#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/middle_key.hpp>
#include <phantomdb/exec/parallel/morsels.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec {

std::vector<key_span> const& morsel_cutter::cut(sql_view const& view, key_span const& span, std::size_t threads,
                                                bool is_forced) {
    constexpr std::uint64_t per_thread = 16, most_morsels = 4096, small_rows = 1U << 14, large_rows = 1U << 18;
    std::uint64_t const rows = view.estimate(span.from, span.to);
    std::uint64_t const most_rows =
        std::max(std::clamp<std::uint64_t>(rows / (per_thread * threads), is_forced ? 2 : small_rows, large_rows),
                 rows / most_morsels);
    auto const is_near = [](std::uint64_t a, std::uint64_t b) { return std::max(a, b) - std::min(a, b) <= a / 8; };
    if (!morsels_.empty() && morsels_.front().from == span.from && morsels_.back().to == span.to &&
        is_near(rows, total_rows_) && is_near(most_rows, most_rows_))
        return morsels_;

    total_rows_ = rows;
    most_rows_ = most_rows;
    steps_left_ = 1000 + 16 * (rows / most_rows);  // Most of the first steps halve the empty space around the keys.
    morsels_.clear();
    cuts_.assign(1, span.from);
    divide(view, span.from, span.to, rows);
    cuts_.push_back(span.to);
    std::vector<key_span> morsels;
    for (std::size_t i = 1; i < cuts_.size(); ++i) morsels.push_back({cuts_[i - 1], cuts_[i]});
    return morsels_ = std::move(morsels);
}

void morsel_cutter::divide(sql_view const& view, std::string from, std::string to, std::uint64_t rows) {
    while (rows > most_rows_ && steps_left_ != 0) {
        --steps_left_;
        check_cancelled();
        std::string middle = codec::middle_key(from, to);
        middle.resize(std::min(middle.size(), prefix_bytes_));
        if (middle <= from || middle >= to) return;
        std::uint64_t const below = std::min(view.estimate(from, middle), rows), above = rows - below;
        // A part with few rows joins its neighbor.
        if (std::min(below, above) > most_rows_ / 8) {
            divide(view, from, middle, below);
            cuts_.push_back(middle);
        } else if (above < below) {
            to = std::move(middle);
            rows = below;
            continue;
        }
        from = std::move(middle);
        rows = above;
    }
}

}  // namespace phantomdb::exec
