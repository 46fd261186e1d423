/// @file Defines `heap_trimmer`, which returns freed memory to the system so that the resident size follows the use.
#pragma once

#include <phantomdb/env/allocator.hpp>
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
    heap_trimmer() { phantomdb::env::limit_heap_thresholds(); }
    heap_trimmer(heap_trimmer const&) = delete;
    heap_trimmer& operator=(heap_trimmer const&) = delete;
    ~heap_trimmer() {
        {
            std::lock_guard const hold(mutex_);
            is_stopping_ = true;
        }
        stopped_.notify_one();
        thread_.join();
    }

private:
    void run() {
        using phantomdb::env::memory_gauge;
        std::unique_lock hold(mutex_);
        std::int64_t peak = 0;
        for (int waits = 0; !stopped_.wait_for(hold, std::chrono::milliseconds(100), [&] { return is_stopping_; });) {
            std::int64_t const used = memory_gauge::total(), limit = memory_gauge::limit();
            peak = std::max(peak, used);
            waits = peak - used > std::min(limit / 16, std::int64_t{32} << 20) ? waits + 1 : 0;
            // Far below the limit, the next statement gets two seconds to reuse the memory.
            if (waits == 0 || (waits < 20 && peak < limit / 2)) continue;
            phantomdb::env::trim_heap();
            peak = used;
        }
    }

    std::mutex mutex_;
    std::condition_variable stopped_;
    bool is_stopping_ = false;
    std::thread thread_{[this] { run(); }};  // The libc++ of macOS has no std::jthread.
};

}  // namespace phantomd
