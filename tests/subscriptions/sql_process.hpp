/// @file Defines `sql_process`: the SQL side of a simulated node from one start to its end, and `client`, a session on it.
///
/// SQL needs a `local_shard`, which is of another type than a simulated node's own. So a process has a second shard, in memory, whose log is
/// the node's group. Its real directory holds nothing but the lock. What `cluster::replica` does for sessions is done here: commits wait
/// for their fate, and reads ask the group first. Definitions change only before the first fault, so the catalog is not followed.
#pragma once

#include "scheduler.hpp"

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/storage/memory_store.hpp>
#include <phantomdb/testing/simulation/node.hpp>

#include <support/folder.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::test::subscriptions {

using raft_node = testing::simulated_node<storage::memory_store>;
inline constexpr sqlstate unknown_outcome{"08007"};

/// What the processes of one node share.
struct machine {
    scheduler& time;
    std::int64_t clock_error_ms = 0;
    std::function<void()> on_commit{};  ///< a commit has entered the log, and is not durable yet

    std::int64_t wall_clock_us() const {
        constexpr std::int64_t beginning_ms = 1'704'067'200'000;  // 2024-01-01
        return (beginning_ms + static_cast<std::int64_t>(time.now()) + clock_error_ms) * 1000;
    }
};

class group_log final : public storage::log_kind {
public:
    group_log(machine& host, std::shared_ptr<raft_node::member_type> member)
        : host_(host), member_(std::move(member)) {}

    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        auto const place = member_->propose(raft::payload(std::string(payload)), epoch);
        if (!place) throw error(errc::serialization_failure, "this node stopped leading");
        auto const note_stamp = [&, clock = mvcc::feed_prefix(0, mvcc::feed_part::clock)](auto key, auto value) {
            if (key == clock) host_.time.last_stamp() = mvcc::load_big_endian<mvcc::commit_time>(value);
        };
        storage::write_batch::from_bytes(std::string(payload)).for_each(note_stamp, [](auto) {}, [](auto, auto) {});
        host_.on_commit();
        return *place;
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override {
        using enum cluster::commit_fate;
        auto const* const commit = member_->find(lsn, epoch);
        if (commit == nullptr) return;
        host_.time.wait([&] { return commit->fate != open; });
        auto const fate = commit->fate;
        member_->forget(lsn, epoch);
        if (fate == refused) throw error(errc::serialization_failure, "another node has become the leader");
        if (fate != applied) throw error(unknown_outcome, "it is not known whether the transaction was committed");
    }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { wait_durable(lsn, epoch); }
    bool is_refused(storage::lsn_type) const override { return false; }
    storage::lsn_type durable() const override { return last(); }
    storage::lsn_type last() const override { return member_->applied(); }
    void read(storage::lsn_type, storage::log_reader const&) override {}
    void truncate(storage::lsn_type) override {}
    storage::log_statistics statistics() const override { return {}; }
    epoch_type epoch() const override { return member_->epoch(); }
    bool applies() const override { return true; }

private:
    machine& host_;
    std::shared_ptr<raft_node::member_type> member_;
};

/// Fibers keep it when its node goes down; it takes no commits then.
class sql_process {
public:
    sql_process(machine& host, std::shared_ptr<raft_node::member_type> member)
        : time_(host.time), member_(std::move(member)) {
        mvcc::shard_options options;
        options.background = false;
        options.in_memory = true;
        options.open_log = [&](storage::lsn_type) { return std::make_unique<group_log>(host, member_); };
        options.wall_clock = [&host] { return host.wall_clock_us(); };
        options.random_source = [this] { return time_.random(); };
        auto parts = std::make_unique<data_directory::engine>();
        parts->use(mvcc::local_shard::open(folder_.path().string(), std::move(options)));
        parts->clock = [&host] { return host.wall_clock_us() + unix_epoch_microseconds; };
        directory_ = std::make_shared<data_directory>(std::move(parts));
        // As `break_waits`, a change of epoch ends the waits for locks.
        shard().locks().wait_by([this](std::function<bool()> const& is_granted, std::chrono::milliseconds) {
            time_.wait(
                [&, epoch = member_->epoch()] { return is_granted() || member_->epoch() != epoch || !is_alive; });
        });
        shard().feed().wait_by([this](std::function<bool()> const& has_news, std::chrono::milliseconds limit) {
            time_.wait([&] { return !is_alive || has_news(); }, static_cast<std::uint64_t>(limit.count()));
        });
    }

    mvcc::local_shard& shard() { return *directory_->parts().shard; }
    bool leads() const { return member_->epoch() != 0; }

    /// On a fiber, as `replica::wait_for_reads`. False if the group does not answer in time.
    bool catch_up() {
        constexpr std::uint64_t patience_ms = 300;
        raft_node::member_type::read question;
        member_->ask(question);
        time_.wait([&] { return question.done || !is_alive; }, patience_ms);
        member_->forget(question);
        return question.done && is_alive;
    }

    /// The first call needs a process that has caught up, or else leads an empty group.
    sql::instance& instance() {
        if (!instance_) {
            sql::instance_options options;
            options.settings = {{"phantomdb.saga_workers", "0"}};  // they are threads
            instance_ = sql::instance::join(directory_, options);
        }
        return *instance_;
    }
    bool has_instance() const { return instance_.has_value(); }

    bool is_alive = true;

private:
    friend class client;

    scheduler& time_;
    std::shared_ptr<raft_node::member_type> member_;
    temporary_folder folder_;
    std::shared_ptr<data_directory> directory_;
    std::optional<sql::instance> instance_;
    std::vector<std::unique_ptr<sql::session>> idle_sessions_;
};

class sql_node final : public raft_node {
public:
    sql_node(testing::node_surroundings& around, machine& host, raft::core_options options, raft::membership members,
             std::uint64_t seed)
        : raft_node(around, options, std::move(members), seed), host_(host) {}
    ~sql_node() override { go_down(ending::killed); }

    /// Null while the node is down.
    std::shared_ptr<sql_process> const& process() const { return process_; }

private:
    void opened() override { process_ = std::make_shared<sql_process>(host_, shared_member()); }
    void closes() override {
        if (auto const ended = std::exchange(process_, nullptr)) ended->is_alive = false;
    }
    void epoch_begins() override { process_->shard().begin_epoch(); }
    void apply_batches(std::span<storage::logged_batch const> batches) override {
        process_->shard().apply_log(batches);
    }

    machine& host_;
    std::shared_ptr<sql_process> process_;
};

using text_rows = std::vector<std::vector<std::string>>;

/// Borrows a session of a process, and rolls back what it leaves open.
class client final : private sql::result_sink {
public:
    explicit client(std::shared_ptr<sql_process> process) : process_(std::move(process)) {
        auto& idle = process_->idle_sessions_;
        if (idle.empty()) idle.push_back(std::make_unique<sql::session>(process_->instance(), sql::session_options()));
        session_ = std::move(idle.back());
        idle.pop_back();
    }
    ~client() override {
        if (session_->status() == sql::transaction_status::idle)
            process_->idle_sessions_.push_back(std::move(session_));
    }

    /// The rows of all statements. A bytea is given as its bytes, NULL as "null".
    text_rows operator()(std::string const& script) {
        rows_.clear();
        session_->run(script, *this);
        return std::move(rows_);
    }

private:
    void begin_rows(std::vector<sql::result_column> const& columns) override { columns_ = &columns; }
    bool rows(sql::row_block const& block) override {
        for (std::size_t row = 0; row < block.rows; ++row) {
            auto& texts = rows_.emplace_back();
            for (std::size_t i = 0; i < columns_->size(); ++i) {
                sql_type const type = (*columns_)[i].type;
                if (block.nulls[i][row] != 0) texts.emplace_back("null");
                else if (type.id == type_id::bytea) texts.emplace_back(block.columns[i][row].t);
                else texts.push_back(to_text(type, block.columns[i][row]));
            }
        }
        return true;
    }

    std::shared_ptr<sql_process> process_;
    std::unique_ptr<sql::session> session_;
    std::vector<sql::result_column> const* columns_ = nullptr;
    text_rows rows_;
};

/// Whether a correct program may be told this while nodes fail and transactions compete.
inline bool comes_of_faults(error const& e) {
    constexpr std::string_view codes[]{"40001", "40P01", "55P03", "08006", "08007"};
    return std::ranges::count(codes, e.code.view()) > 0;
}

}  // namespace phantomdb::test::subscriptions
