/// @file Defines `switching_log`, which takes an open shard from its local log to the log of a Raft group.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/storage/any_log.hpp>

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// It forwards to the local log until `switch_to`, and afterwards for the LSNs that this log gave out. The shard owns
/// it. One thread pauses and switches, while any thread may commit.
class switching_log final : public storage::log_kind {
public:
    explicit switching_log(std::unique_ptr<storage::log_kind> local) noexcept
        : local_(std::move(local)), current_(local_.get()) {}

    /// Commits wait from now on. One that is inside `append` may still enter the local log.
    void pause() { set_state(state::paused); }
    void resume() { set_state(state::open); }
    /// Refuses all commits until the directory is opened again.
    void fail() { set_state(state::failed); }
    /// Requires a pause. `group` continues behind `last_local`, and must be in the epoch of a local log.
    void switch_to(std::unique_ptr<storage::log_kind> group, storage::lsn_type last_local) {
        group_ = std::move(group);
        last_local_ = last_local;
        current_ = group_.get();
    }
    /// Returns the LSN of the store's latest checkpoint, or 0 if there was none since this object was made.
    storage::lsn_type checkpointed() const { return checkpointed_; }

    void await_turn(epoch_type epoch) override {
        if (state_ != state::open) {
            std::unique_lock hold(mutex_);
            changed_.wait(hold, [&] { return state_ != state::paused; });
            if (state_ == state::failed) {
                throw error(errc::io_error, "this server failed to become a node of a cluster, and accepts no commits")
                    .with_hint("Restart it.");
            }
        }
        current().await_turn(epoch);
    }
    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        return state_ == state::open ? current().append(payload, epoch) : 0;
    }
    storage::lsn_type append_behind(std::span<storage::lsn_type const> builds_on, std::string_view payload,
                                    epoch_type epoch) override {
        return state_ == state::open ? current().append_behind(builds_on, payload, epoch) : 0;
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { log_of(lsn).wait_durable(lsn, epoch); }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { log_of(lsn).wait_written(lsn, epoch); }
    bool is_refused(storage::lsn_type lsn) const override { return log_of(lsn).is_refused(lsn); }
    void truncate(storage::lsn_type below) override {
        current().truncate(below);
        checkpointed_ = below - 1;
    }

    storage::lsn_type durable() const override { return current().durable(); }
    storage::lsn_type last() const override { return current().last(); }
    void read(storage::lsn_type from, storage::log_reader const& reader) override { current().read(from, reader); }
    storage::log_statistics statistics() const override { return current().statistics(); }
    epoch_type epoch() const override { return current().epoch(); }
    bool applies() const override { return current().applies(); }
    bool give_up_spares() override { return current().give_up_spares(); }
    void keep_spares(std::size_t most) override { current().keep_spares(most); }
    void verify(storage::verification const& to) const override { current().verify(to); }

private:
    enum class state : std::uint8_t { open, paused, failed };

    void set_state(state next) {
        std::lock_guard const hold(mutex_);
        state_ = next;
        changed_.notify_all();
    }
    storage::log_kind& current() const { return *current_; }
    storage::log_kind& log_of(storage::lsn_type lsn) const { return lsn <= last_local_ ? *local_ : current(); }

    std::unique_ptr<storage::log_kind> const local_;
    std::unique_ptr<storage::log_kind> group_;
    std::atomic<storage::log_kind*> current_;
    std::atomic<storage::lsn_type> last_local_{0}, checkpointed_{0};
    std::atomic<state> state_{state::open};
    std::mutex mutex_;
    std::condition_variable changed_;
};

}  // namespace phantomdb::cluster
