/// @file Finds the leader, lends connections, and retries calls that are safe to repeat.
#pragma once

#include <phantomdb/client/connection_pool.hpp>

#include <random>
#include <thread>

namespace phantomdb::client {

namespace {

std::size_t random_below(std::size_t limit) {
    thread_local std::minstd_rand random(std::random_device{}());
    return random() % limit;
}

}  // namespace

instant retry_timer::end_of_waiting() {
    if (end_of_waiting_ == never) end_of_waiting_ = std::min(deadline_, time_after(patience_));
    return end_of_waiting_;
}

void retry_timer::pause(error const& cause) {
    int const most_doublings = kind_of(cause) == error_kind::conflict ? 7 : 9;
    std::chrono::microseconds const length(random_below(std::size_t{500} << std::min(pauses_++, most_doublings)));
    for (instant const end = std::min(deadline_, current_time() + length); !has_passed(end);)
        std::this_thread::sleep_until(next_wakeup(end));
    if (has_passed(deadline_)) throw deadline_exceeded().with_detail("The last attempt failed: " + cause.message);
}

connection_pool::connection_pool(address settings, client_options options)
    : settings_(std::move(settings)), options_(options) {
    if (options.pool_size == 0 || options.deadline.count < 0 || options.failover_timeout.count < 0)
        throw error(errc::invalid_parameter_value, "pool_size must be positive, and time limits must not be negative");
    settings_.startup.insert(std::begin(default_formats), std::end(default_formats));
    settings_.startup.insert(
        {{"client_encoding", "UTF8"}, {"standard_conforming_strings", "on"}, {"extra_float_digits", "1"}});
    if (options.deadline.count != 0)
        settings_.startup["statement_timeout"] = std::to_string(clamped_ms(options.deadline));
    for (retry_timer timer(options_);;) {
        try {
            is_phantomdb_ = acquire(timer)->run_script(
                                "select current_setting('phantomdb.cluster_timeout', true) is not null") == "t";
            return;
        } catch (error const& failure) {
            if (!is_transient(failure) || failure.code == unable_to_connect || has_passed(timer.end_of_waiting()))
                throw;
            timer.pause(failure);
        }
    }
}

connection_pool::connection_pool(connection_pool const& other, std::size_t size)
    : settings_(other.settings_),
      options_(other.options_),
      is_phantomdb_(other.is_phantomdb_),
      first_host_(other.first_host_.load()) {
    options_.pool_size = size;
}

/// Throws `cannot_connect_now` if some host may take the connection later, and otherwise `unable_to_connect`.
std::unique_ptr<server_connection> connection_pool::connect(instant until) {
    std::size_t const count = settings_.hosts.size(),
                      first = settings_.shuffles_hosts ? random_below(count) : first_host_.load();
    std::string causes;
    bool is_any_alive = false;
    for (std::size_t i = 0; i < count && (i == 0 || !has_passed(until)); ++i) {
        std::size_t const position = (first + i) % count;
        causes += (i == 0 ? "" : "; ") + settings_.hosts[position].text() + ": ";
        try {
            auto connection = std::make_unique<server_connection>(
                settings_, settings_.hosts[position], std::min(until, deadline_after(settings_.connect_timeout)));
            if (!settings_.needs_writes || connection->setting("in_hot_standby") != "on") {
                first_host_ = position;
                return connection;
            }
            causes += "the node is not the leader";
            is_any_alive = true;
        } catch (error const& failure) {
            check_cancelled();
            bool const is_late = failure.code == errc::query_canceled;
            if (!is_late && !is_transient(failure) && failure.code != errc::protocol_violation) throw;
            causes += is_late ? "the server did not reply in time" : failure.message;
            is_any_alive |= !is_late && !failure.code.view().starts_with("08");
        }
        first_host_ = (position + 1) % count;  // Otherwise a silent host could use up the deadline of every call.
    }
    throw error(is_any_alive ? errc::cannot_connect_now : unable_to_connect, "could not connect to " + causes);
}

void connection_pool::await_turn(std::unique_lock<std::mutex>& hold, retry_timer& timer) {
    struct waiter {
        std::deque<std::condition_variable*>& queue;
        std::condition_variable woken{};
        ~waiter() {
            std::erase(queue, &woken);
            if (!queue.empty()) queue.front()->notify_one();
        }
    } self{waiters_};
    waiters_.push_back(&self.woken);
    while (waiters_.front() != &self.woken || leased_ == options_.pool_size) {
        if (has_passed(timer.end_of_waiting())) {
            throw error(errc::query_canceled, "no connection of the pool became free in time")
                .with_hint(
                    "Each open transaction, stream and for_each holds a connection. End some, or raise pool_size.");
        }
        self.woken.wait_until(hold, next_wakeup(timer.end_of_waiting()));
    }
}

connection_pool::lease connection_pool::acquire(retry_timer& timer) {
    check_cancelled();
    std::unique_lock hold(mutex_);
    if (!waiters_.empty() || leased_ == options_.pool_size) await_turn(hold, timer);
    idle_.reserve(idle_.size() + leased_ + 1);  // Returning a connection must not fail.
    ++leased_;
    lease connection(nullptr, {this, generation_});
    if (!idle_.empty()) {
        connection.reset(idle_.back().release());
        idle_.pop_back();
    }
    hold.unlock();
    try {
        if (!connection) connection.reset(connect(timer.deadline()).release());
    } catch (...) {
        connection.get_deleter()(nullptr);
        throw;
    }
    connection->deadline = timer.deadline();
    return connection;
}

void connection_pool::returner::operator()(server_connection* connection) const noexcept {
    std::unique_ptr<server_connection> owned(connection);
    std::lock_guard const hold(pool->mutex_);
    --pool->leased_;
    if (owned && owned->is_reusable() && generation == pool->generation_) pool->idle_.push_back(std::move(owned));
    if (!pool->waiters_.empty()) pool->waiters_.front()->notify_one();
}

connection_pool::lease connection_pool::run(retry_timer& timer, function_ref<void(server_connection&)> use,
                                            bool const* may_repeat) {
    for (;;) {
        bool is_used = false;
        try {
            lease connection = acquire(timer);
            is_used = true;
            use(*connection);
            return connection;
        } catch (error const& failure) {
            bool const is_lost = is_transient(failure);
            if (is_used && (is_lost || has_passed(timer.deadline()))) drain();
            if (!is_lost && !is_stale_statement(failure) && kind_of(failure) != error_kind::conflict) throw;
            if (may_repeat != nullptr && !*may_repeat) throw;
            timer.pause(failure);
            if (has_passed(timer.end_of_waiting())) throw;
        }
    }
}

void connection_pool::run(function_ref<void(server_connection&)> use, bool const* may_repeat) {
    retry_timer timer(options_);
    run(timer, use, may_repeat);
}

void connection_pool::drain() {
    std::lock_guard const hold(mutex_);
    ++generation_;
    idle_.clear();
}

bool connection_pool::is_transient(error const& failure) const {
    if (failure.code == errc::read_only_sql_transaction) return settings_.needs_writes;
    return kind_of(failure) == error_kind::unavailable || failure.code == transaction_resolution_unknown;
}

std::pair<std::size_t, std::size_t> connection_pool::usage() const {
    std::lock_guard const hold(mutex_);
    return {leased_ + idle_.size(), idle_.size()};
}

}  // namespace phantomdb::client
