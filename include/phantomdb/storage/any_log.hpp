/// @file Defines `any_log`, a commit log whose kind is chosen when a database is opened: this machine's, or a group's.
///
/// What is above it does not know which it has. Beyond `commit_log` it says two things that matter where several nodes write one
/// log: the *epoch* a transaction belongs to, and who applies.
#pragma once

#include <phantomdb/storage/commit_log.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

struct verification;

/// A batch that a log hands over to be applied; borrowed.
struct logged_batch {
    lsn_type lsn = 0;
    std::string_view bytes;
    bool is_own = false;  ///< a commit of this process waits for it
};

/// What `any_log` holds. Any thread may call anything.
class log_kind {
public:
    /// A commit is taken only in the epoch in which its transaction began: everything it read and locked was decided by this
    /// process alone, and by nobody else meanwhile.
    using epoch_type = std::uint64_t;
    /// The epoch of a local log. It is the term of a Raft group's first leader, so open transactions can still commit
    /// after a single server has become that leader.
    static constexpr epoch_type local_epoch = 2;

    virtual ~log_kind() = default;
    /// Waits while the log takes nothing for a moment. `append` itself is called under locks that others need, and must not.
    virtual void await_turn(epoch_type) {}
    /// May return 0 instead of waiting. The caller then calls `await_turn` and tries again.
    virtual lsn_type append(std::string_view payload, epoch_type epoch) = 0;
    /// For a record that must not be kept without these earlier ones. A log that can go on behind a refused record has to override this.
    virtual lsn_type append_behind(std::span<lsn_type const>, std::string_view payload, epoch_type epoch) {
        return append(payload, epoch);
    }
    /// With the epoch of the `append` that gave the LSN: another epoch may give it to another record.
    virtual void wait_durable(lsn_type lsn, epoch_type epoch) = 0;
    virtual void wait_written(lsn_type lsn, epoch_type epoch) = 0;
    virtual bool is_refused(lsn_type lsn) const = 0;
    virtual lsn_type durable() const = 0;
    virtual lsn_type last() const = 0;
    virtual void read(lsn_type from, log_reader const& reader) = 0;
    virtual void truncate(lsn_type below) = 0;
    virtual log_statistics statistics() const = 0;

    /// The epoch of transactions that begin now.
    virtual epoch_type epoch() const { return 0; }
    /// Whether the log hands every record to the store itself, in order, before `wait_durable` returns for it; otherwise whoever
    /// commits applies.
    virtual bool applies() const { return false; }
    /// Of a log that applies, while the store is opened: gives again what it has in [from, to], all of which was applied before.
    virtual void repeat(lsn_type, lsn_type, log_reader const&) {}
    /// Gives up files that are kept only to be fast; whether there were any.
    virtual bool give_up_spares() { return false; }
    /// How many files that are not needed are kept to be written again, where that can change while the log is open.
    virtual void keep_spares(std::size_t) {}
    virtual void verify(verification const&) const {}
};

/// Model of `commit_log`.
class any_log {
public:
    using epoch_type = log_kind::epoch_type;

    explicit any_log(std::unique_ptr<log_kind> held) : owned_(std::move(held)), held_(owned_.get()) {}

    /// Puts a `Wrapper` around the log while other threads use it. Its constructor takes the log over and must not throw.
    template <class Wrapper>
    Wrapper& wrap(auto const&... arguments) {
        auto wrapper = std::make_unique<Wrapper>(std::move(owned_), arguments...);
        Wrapper& result = *wrapper;
        owned_ = std::move(wrapper);
        held_.store(&result, std::memory_order_release);
        return result;
    }

    void await_turn(epoch_type epoch) { held().await_turn(epoch); }
    lsn_type append(std::string_view payload, epoch_type epoch = 0) { return held().append(payload, epoch); }
    lsn_type append_behind(std::span<lsn_type const> builds_on, std::string_view payload, epoch_type epoch) {
        return held().append_behind(builds_on, payload, epoch);
    }
    void wait_durable(lsn_type lsn, epoch_type epoch = 0) { held().wait_durable(lsn, epoch); }
    void wait_written(lsn_type lsn, epoch_type epoch = 0) { held().wait_written(lsn, epoch); }
    bool is_refused(lsn_type lsn) const { return held().is_refused(lsn); }
    lsn_type durable() const { return held().durable(); }
    lsn_type last() const { return held().last(); }
    void read(lsn_type from, log_reader const& reader) { held().read(from, reader); }
    void truncate(lsn_type below) { held().truncate(below); }
    log_statistics statistics() const { return held().statistics(); }
    epoch_type epoch() const { return held().epoch(); }
    bool applies() const { return held().applies(); }
    void repeat(lsn_type from, lsn_type to, log_reader const& reader) { held().repeat(from, to, reader); }
    bool give_up_spares() { return held().give_up_spares(); }
    void keep_spares(std::size_t most) { held().keep_spares(most); }
    void verify(verification const& to) const { held().verify(to); }

private:
    log_kind& held() const { return *held_.load(std::memory_order_acquire); }

    std::unique_ptr<log_kind> owned_;
    std::atomic<log_kind*> held_;
};
static_assert(commit_log<any_log>);

/// A log of one machine as an `any_log` holds it.
template <class Log>
class local_kind final : public log_kind {
public:
    template <class... Arguments>
    explicit local_kind(Arguments&&... arguments) : log_(std::forward<Arguments>(arguments)...) {}

    lsn_type append(std::string_view payload, epoch_type) override { return log_.append(payload); }
    lsn_type append_behind(std::span<lsn_type const> builds_on, std::string_view payload, epoch_type) override {
        return log_.append(payload, builds_on);
    }
    void wait_durable(lsn_type lsn, epoch_type) override { log_.wait_durable(lsn); }
    void wait_written(lsn_type lsn, epoch_type) override { log_.wait_written(lsn); }
    bool is_refused(lsn_type lsn) const override { return log_.is_refused(lsn); }
    lsn_type durable() const override { return log_.durable(); }
    lsn_type last() const override { return log_.last(); }
    void read(lsn_type from, log_reader const& reader) override { log_.read(from, reader); }
    void truncate(lsn_type below) override { log_.truncate(below); }
    log_statistics statistics() const override { return log_.statistics(); }
    epoch_type epoch() const override { return local_epoch; }
    bool give_up_spares() override { return log_.give_up_spares(); }
    void keep_spares(std::size_t most) override { log_.keep_spares(most); }
    void verify(verification const& to) const override { log_.verify(to); }

private:
    Log log_;
};

}  // namespace phantomdb::storage
