/// @file Defines `heap_trimmer`, which returns freed memory to the system so that the resident size follows the use.
#pragma once

#include <phantomdb/env/heap.hpp>
#include <phantomdb/env/memory_gauge.hpp>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>

namespace phantomd {

/// The program has one while it serves. glibc keeps freed memory with the thread that used it, so without trimming the
/// process would grow by the peak of each connection.
class heap_trimmer {
public:
    heap_trimmer() {
#if defined(__GLIBC__)
        // By default both thresholds rise to tens of megabytes, and trimming skips the ends of threads' heaps.
        ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
        ::mallopt(M_TRIM_THRESHOLD, 8 << 20);
#endif
    }

private:
    static void run(std::stop_token const& stop) {
        using phantomdb::env::memory_gauge;
        std::mutex mutex;
        std::condition_variable_any never;
        std::unique_lock hold(mutex);
        std::int64_t peak = 0;
        for (int waits = 0;
             !never.wait_for(hold, stop, std::chrono::milliseconds(100), [&] { return stop.stop_requested(); });) {
            std::int64_t const used = memory_gauge::total(), limit = memory_gauge::limit();
            peak = std::max(peak, used);
            waits = peak - used > std::min(limit / 16, std::int64_t{32} << 20) ? waits + 1 : 0;
            // Far below the limit, the next statement gets two seconds to reuse the memory.
            if (waits == 0 || (waits < 20 && peak < limit / 2)) continue;
            phantomdb::env::trim_heap();
            peak = used;
        }
    }

    std::jthread thread_{run};
};

}  // namespace phantomd
