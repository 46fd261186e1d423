#pragma once

#include <phantomdb/env/machine_memory.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>

namespace phantomdb::storage {

namespace {

constinit std::atomic<std::uint64_t> budget_total{0}, budget_granted{0};

/// Returns how much the process can grow before the gauge is close to refusing allocations.
std::uint64_t process_headroom() {
    std::int64_t const limit = env::memory_gauge::limit();
    if (limit == 0) return spill_account::unlimited;
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, limit - limit / 16 - env::memory_gauge::total()));
}

}  // namespace

std::uint64_t memory_budget::bytes() {
    if (std::uint64_t unset = 0; budget_total == unset)
        budget_total.compare_exchange_strong(unset, static_cast<std::uint64_t>(env::machine_memory()) / 4);
    return budget_total;
}

void memory_budget::set_bytes(std::uint64_t total) { budget_total = total; }

std::uint64_t memory_budget::granted_bytes() { return budget_granted; }

bool memory_grant::grow(std::uint64_t bytes) {
    constexpr std::uint64_t uncounted_bytes = std::uint64_t{256} << 10;  // Short statements share no counter.
    std::uint64_t const most = account_ != nullptr ? account_->most_memory_bytes.load() : spill_account::unlimited;
    if (bytes > most) return false;
    if (account_ == nullptr || bytes <= uncounted_bytes) {
        allowed_ = account_ == nullptr ? most : std::min(most, uncounted_bytes);
        return true;
    }
    std::uint64_t const total = memory_budget::bytes(), headroom = std::min(total, process_headroom());
    std::uint64_t const least = std::min(account_->least_memory_bytes.load(), total / 8);
    for (std::uint64_t granted = budget_granted;;) {
        std::uint64_t const others = granted - counted_;
        std::uint64_t const room = std::min(total - std::min(total, others), counted_ + headroom);
        std::uint64_t const share = std::max(least, room / 2);
        if (bytes > share) return false;
        std::uint64_t const next = std::min({bytes + bytes / 8, share, most});
        if (!budget_granted.compare_exchange_weak(granted, others + next)) continue;
        allowed_ = counted_ = next;
        return true;
    }
}

void memory_grant::give_back() noexcept {
    budget_granted -= std::exchange(counted_, 0);
    allowed_ = 0;
}

}  // namespace phantomdb::storage
