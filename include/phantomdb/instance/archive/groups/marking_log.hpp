/// @file Defines `marking_log`, which writes the wall-clock time into each entry that a leader proposes.
#pragma once

#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/instance/archive/groups/format.hpp>
#include <phantomdb/storage/any_log.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::log_archive {

/// Wraps the log of a Raft group on a node that archives. Any thread may use it.
class marking_log final : public storage::log_kind {
public:
    marking_log(std::unique_ptr<storage::log_kind> log, std::shared_ptr<cluster::cluster_clock const> clock) noexcept
        : log_(std::move(log)), clock_(std::move(clock)) {}

    /// The first and the last change tell what kind of batch it is, so the mark becomes the second. It goes before
    /// a notice, which may be a commit mark that nodes of earlier releases expect at the end.
    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        std::string_view rest = payload;
        if (!rest.empty() && storage::object_of(batch_change::take(rest).key) == mvcc::notices_id) rest = payload;
        storage::write_batch const mark = time_mark(instant(clock_->now()));
        std::string marked;
        marked.reserve(payload.size() + mark.bytes().size());
        marked.append(payload.substr(0, payload.size() - rest.size())).append(mark.bytes()).append(rest);
        return log_->append(marked, epoch);
    }

    void await_turn(epoch_type epoch) override { log_->await_turn(epoch); }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { log_->wait_durable(lsn, epoch); }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { log_->wait_written(lsn, epoch); }
    bool is_refused(storage::lsn_type lsn) const override { return log_->is_refused(lsn); }
    storage::lsn_type durable() const override { return log_->durable(); }
    storage::lsn_type last() const override { return log_->last(); }
    void read(storage::lsn_type from, storage::log_reader const& reader) override { log_->read(from, reader); }
    void truncate(storage::lsn_type below) override { log_->truncate(below); }
    storage::log_statistics statistics() const override { return log_->statistics(); }
    epoch_type epoch() const override { return log_->epoch(); }
    bool applies() const override { return log_->applies(); }
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
        log_->repeat(from, to, reader);
    }
    bool give_up_spares() override { return log_->give_up_spares(); }
    void keep_spares(std::size_t most) override { log_->keep_spares(most); }
    void verify(storage::verification const& to) const override { log_->verify(to); }

private:
    std::unique_ptr<storage::log_kind> const log_;
    std::shared_ptr<cluster::cluster_clock const> const clock_;
};

}  // namespace phantomdb::log_archive
