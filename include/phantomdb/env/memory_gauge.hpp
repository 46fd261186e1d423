/// @file Defines `memory_gauge`: what the process takes from the heap, and which statement has to do with less.
///
/// 1. A program whose `operator new` and `delete` report here (phantomd's do, tools/phantomd/counted_memory.cpp) is counted; in others
///    the gauge stands still and limits nothing.
/// 2. Threads count for themselves and add what has come together to the total in steps of `step_bytes`.
/// 3. Beyond the limit, memory is refused to statements that have taken much of it, so that others go on. Well beyond it, nearly
///    everybody is refused.
#pragma once

#include <phantomdb/env/per_thread.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace phantomdb::env {

class memory_gauge {
public:
    static constexpr std::int64_t step_bytes = std::int64_t{256} << 10;

    /// Bytes the process may take before statements are refused more; 0: no limit. From any thread.
    static void set_limit(std::int64_t bytes) { limit_.store(bytes, std::memory_order_relaxed); }
    static std::int64_t limit() { return limit_.load(std::memory_order_relaxed); }
    /// Bytes taken now, but for less than a step a thread.
    static std::int64_t total() { return total_.load(std::memory_order_relaxed); }

    /// The calling thread begins a statement: from here on it can be refused memory.
    static void begin_statement() {
        per_thread<settling>();
        mine_.settled = -mine_.uncounted;
        mine_.is_bounded = true;
    }

    /// While one lives, the calling thread is refused nothing: it does what must not be left half done.
    class exemption {
    public:
        exemption() : before_(mine_.is_bounded) { mine_.is_bounded = false; }
        exemption(exemption const&) = delete;
        exemption& operator=(exemption const&) = delete;
        ~exemption() { mine_.is_bounded = before_; }

    private:
        bool before_;
    };

    /// Says that the calling thread wants `bytes` more; false where it must not have them, and then they don't count.
    static bool take(std::int64_t bytes) noexcept {
        mine_.uncounted += bytes;
        if (mine_.uncounted < step_bytes) [[likely]]
            return true;
        if (!is_refused(settle())) [[likely]]
            return true;
        give(bytes);
        return false;
    }
    /// Counts pages that do not come from `operator new`; `bytes` is negative when they are freed. They belong to no statement.
    static void count_pages(std::int64_t bytes) noexcept { total_.fetch_add(bytes, std::memory_order_relaxed); }

    static void give(std::int64_t bytes) noexcept {
        mine_.uncounted -= bytes;
        if (mine_.uncounted <= -step_bytes) [[unlikely]]
            settle();
    }

private:
    struct account {
        std::int64_t uncounted;  // not in `total_` yet
        std::int64_t settled;    // with `uncounted`: what was taken since the running statement began
        bool is_bounded;
    };

    /// Adds to the total what the calling thread has not told yet; gives the total.
    static std::int64_t settle() noexcept {
        std::int64_t const more = mine_.uncounted;
        mine_.settled += more;
        mine_.uncounted = 0;
        return total_.fetch_add(more, std::memory_order_relaxed) + more;
    }

    /// At the end of a thread.
    struct settling {
        ~settling() { settle(); }
    };

    static bool is_refused(std::int64_t all) noexcept {
        std::int64_t const most = limit();
        if (most == 0 || all <= most || !mine_.is_bounded) return false;
        return mine_.settled > (all > most + most / 8 ? step_bytes : most / 16);
    }

    static inline std::atomic<std::int64_t> total_{0}, limit_{0};
    static inline thread_local constinit account mine_{};
};

}  // namespace phantomdb::env
