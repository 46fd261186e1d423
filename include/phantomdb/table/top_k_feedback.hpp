/// @file Defines `top_k_feedback`, by which a top-k sort guides the scan of a vector index below it.
#pragma once

#include <phantomdb/storage/slice.hpp>
#include <phantomdb/value/datum.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <vector>

namespace phantomdb::exec {

/// A copy of a scan's filter. It rejects a row before its large values, such as a long vector, are read.
struct early_filter {
    std::function<bool(storage::slice row)> accepts{};
    std::uint64_t columns = 0;  ///< It reads these, as in `codec::wanted_values`.
};

/// It belongs to one run of a sort. Filters and joins lie between the sort and the scan, so only the sort knows which
/// rows count. Late reports make the scan read more, and never less.
struct top_k_feedback {
    std::int64_t wanted = -1;       ///< It is negative if the sort wants all rows.
    std::uint64_t offered = 0;      ///< The scan has returned this many rows.
    std::uint64_t arrived = 0;      ///< The sort has received this many rows with a distance.
    std::vector<double> nearest{};  ///< This is a max-heap.
    early_filter filter{};

    void add(nullable_datum distance) {
        if (wanted <= 0 || distance.null || std::isnan(distance.value.d)) return;
        ++arrived;
        if (is_full()) {
            if (distance.value.d >= nearest.front()) return;
            std::pop_heap(nearest.begin(), nearest.end());
            nearest.pop_back();
        }
        nearest.push_back(distance.value.d);
        std::push_heap(nearest.begin(), nearest.end());
    }
    bool is_full() const { return wanted > 0 && std::ssize(nearest) == wanted; }
    /// The sort has no use for a row that is farther away.
    double cutoff() const { return is_full() ? nearest.front() : HUGE_VAL; }
};

}  // namespace phantomdb::exec
