#pragma once

#include <phantomdb/exec/parallel/morsel_exchange.hpp>

#include <chrono>
#include <utility>

namespace phantomdb::exec {

std::optional<std::size_t> morsel_exchange::claim() {
    std::size_t const next = claimed_++;
    return next < queues_.size() && !is_stopped_ ? std::optional(next) : std::nullopt;
}

std::optional<std::size_t> morsel_exchange::wait_and_claim() {
    std::unique_lock hold(mutex_);
    has_room_.wait(hold, [&] { return is_stopped_ || !is_full(); });
    return claim();
}

void morsel_exchange::add(std::size_t morsel, morsel_batch batch) {
    std::size_t const bytes = bytes_of(batch);
    std::lock_guard const hold(mutex_);
    queue& own = queues_[morsel];
    if (batch.is_last) own.last = std::move(batch);
    else own.batches.push_back(std::move(batch));
    own.bytes += bytes;
    queued_bytes_ += bytes;
    if (morsel == head_) has_batch_.notify_one();
}

void morsel_exchange::add_and_wait(std::size_t morsel, morsel_batch batch) {
    add(morsel, std::move(batch));
    std::unique_lock hold(mutex_);
    has_room_.wait(hold, [&] {
        return is_stopped_ || !is_full() || (morsel == head_ && queues_[morsel].bytes <= most_bytes_ / 2);
    });
}

std::optional<morsel_batch> morsel_exchange::take(bool may_wait) {
    constexpr std::chrono::milliseconds time_between_cancel_checks(10);
    std::unique_lock hold(mutex_);
    if (head_ == queues_.size()) return std::nullopt;
    queue& first = queues_[head_];
    auto const is_ready = [&] { return !first.batches.empty() || first.last.has_value(); };
    if (may_wait) has_batch_.wait_for(hold, time_between_cancel_checks, is_ready);
    if (!is_ready()) return std::nullopt;
    std::optional<morsel_batch> batch;
    if (first.batches.empty()) {
        batch = std::exchange(first.last, std::nullopt);
        ++head_;
    } else {
        batch = std::move(first.batches.front());
        first.batches.erase(first.batches.begin());
    }
    first.bytes -= bytes_of(*batch);
    queued_bytes_ -= bytes_of(*batch);
    has_room_.notify_all();
    return batch;
}

void morsel_exchange::stop() {
    std::lock_guard const hold(mutex_);
    is_stopped_ = true;
    has_room_.notify_all();
}

}  // namespace phantomdb::exec
