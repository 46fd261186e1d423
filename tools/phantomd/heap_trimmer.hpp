/// @file Defines `heap_trimmer`, which returns freed memory to the system so that the resident size follows the use.
#pragma once

#include <phantomdb/env/allocator.hpp>
#include <phantomdb/env/heap.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/repeating_task.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace phantomd {

/// The program has one while it serves. glibc keeps freed memory with the thread that used it, so without trimming the
/// process would grow by the peak of each connection.
class heap_trimmer {
public:
    heap_trimmer() {
        phantomdb::env::limit_heap_thresholds();
        task_.start(interval, [this] {
            trim_if_due();
            return interval;
        });
    }

private:
    static constexpr std::chrono::milliseconds interval{100};

    void trim_if_due() {
        using phantomdb::env::memory_gauge;
        std::int64_t const used = memory_gauge::total(), limit = memory_gauge::limit();
        peak_ = std::max(peak_, used);
        waits_ = peak_ - used > std::min(limit / 16, std::int64_t{32} << 20) ? waits_ + 1 : 0;
        // Far below the limit, the next statement gets two seconds to reuse the memory.
        if (waits_ == 0 || (waits_ < 20 && peak_ < limit / 2)) return;
        phantomdb::env::trim_heap();
        peak_ = used;
    }

    std::int64_t peak_ = 0;
    int waits_ = 0;
    phantomdb::env::repeating_task task_;
};

}  // namespace phantomd
