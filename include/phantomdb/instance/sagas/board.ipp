/// @file Defines what instance/sagas/board.hpp declares.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/sagas/worker_pool.hpp>

#include <memory>

namespace phantomdb::sagas {

std::shared_ptr<board> make_board() { return std::make_shared<board>(); }

void board::wake() noexcept {
    std::lock_guard const hold(pools_mutex_);
    for (worker_pool* const pool : pools_) pool->wake();
}

void board::add(worker_pool& pool) {
    std::lock_guard const hold(pools_mutex_);
    pools_.push_back(&pool);
}

void board::remove(worker_pool& pool) {
    std::lock_guard const hold(pools_mutex_);
    std::erase(pools_, &pool);
}

std::size_t board::workers_of(std::string const& queue) const {
    std::lock_guard const hold(pools_mutex_);
    std::size_t count = 0;
    for (worker_pool const* const pool : pools_) count += pool->queue() == queue ? pool->limit() : 0;
    return count;
}

std::map<std::string, std::int32_t> board::running() const {
    std::lock_guard const hold(pools_mutex_);
    std::map<std::string, std::int32_t> all;
    for (worker_pool const* const pool : pools_) all.merge(pool->running());
    return all;
}

std::map<std::string, error> board::troubles() const {
    std::lock_guard const hold(pools_mutex_);
    std::map<std::string, error> all;
    for (worker_pool const* const pool : pools_) all.merge(pool->troubles());
    return all;
}

board::listener::listener(data_directory::engine& parts, std::string const& record_key)
    : board_(*parts.saga_board), bell_(parts) {
    std::lock_guard const hold(board_.listeners_mutex_);
    place_ = board_.listeners_.emplace(record_key, this);
}

board::listener::~listener() {
    std::lock_guard const hold(board_.listeners_mutex_);
    board_.listeners_.erase(place_);
}

void board::listener::wait_for(std::chrono::microseconds longest) {
    std::unique_lock hold(board_.listeners_mutex_);
    if (!has_rung_) bell_.wait_for(hold, longest);
    has_rung_ = false;
}

void board::announce_end(std::string const& record_key) {
    std::lock_guard const hold(listeners_mutex_);
    for (auto [at, end] = listeners_.equal_range(record_key); at != end; ++at) {
        at->second->has_rung_ = true;
        at->second->bell_.ring_one();
    }
}

}  // namespace phantomdb::sagas
