// How a coordinator learns the outcome of a commit from the log, when the leader dies before it replies.

#include <phantomdb/cluster/coordinator.hpp>
#include <phantomdb/mvcc/feed_records.hpp>

#include "support/catch.hpp"

#include <string>
#include <utility>
#include <vector>

using namespace phantomdb;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t own_process = 77;
constexpr storage::lsn_type first_lsn = 11;

/// Node 2 sends its first commit to node 1. While it waits, it applies a log, and node 3 becomes the leader.
class failover final : public cluster::call_surroundings {
public:
    explicit failover(std::vector<storage::write_batch> log) : log_(std::move(log)) {}

    /// Returns the LSN of the commit, or its SQLSTATE.
    std::string outcome() {
        calls_.follow(1, 1);
        REQUIRE(calls_.open_for_commit(line_, first_lsn - 1));
        std::string result;
        try {
            result = std::to_string(calls_.commit(line_, cluster::call_kind::commit, "", false, {1s}).marked_at);
        } catch (error const& failure) {
            result = failure.code.view();
        }
        calls_.close(line_);
        return result;
    }

    void send(raft::node_id, cluster::call_message const&) noexcept override {}
    std::chrono::milliseconds now() const override { return time_; }
    void run(std::function<void()>) override {}
    void wait(std::unique_lock<std::mutex>& hold, std::condition_variable&, std::function<bool()> const&,
              std::chrono::milliseconds limit) override {
        time_ += limit;
        std::vector<storage::logged_batch> batches;
        batches.reserve(log_.size());
        for (storage::write_batch const& batch : log_) batches.push_back({first_lsn + batches.size(), batch.bytes()});
        hold.unlock();
        calls_.follow(3, 2);
        calls_.advanced(batches, {2, first_lsn + batches.size()}, false);
        hold.lock();
    }

private:
    std::vector<storage::write_batch> log_;
    std::chrono::milliseconds time_{0};
    cluster::coordinator calls_{*this, 2, own_process};
    cluster::coordinator::line line_;
};

storage::write_batch one_row() {
    storage::write_batch batch;
    batch.put("key", "value");
    return batch;
}

}  // namespace

TEST_CASE("coordinator: a commit is found wherever its mark is in the batch") {
    std::string const mark = cluster::commit_mark(own_process, 1);
    storage::write_batch batch = one_row();
    SECTION("at the end") { batch.erase(mark); }
    SECTION("before the clock record of a change feed") {
        batch.erase(mark);
        mvcc::stamp_places(batch).write(batch, 1);
    }
    SECTION("at the beginning") {
        batch.clear();
        batch.erase(mark);
        batch.erase_span("a", "b");
        batch.erase("key");
    }
    CHECK(failover({one_row(), batch, one_row()}).outcome() == std::to_string(first_lsn + 1));
}

TEST_CASE("coordinator: only the deletion of its own mark counts as a commit") {
    std::string const mark = cluster::commit_mark(own_process, 1);
    storage::write_batch deletion;
    deletion.erase(mark);
    storage::write_batch batch = one_row();
    SECTION("no mark") {}
    SECTION("the mark of another transaction") { batch.erase(cluster::commit_mark(own_process, 2)); }
    SECTION("the mark of another process") { batch.erase(cluster::commit_mark(own_process + 1, 1)); }
    SECTION("a value that ends with the mark's record") { batch.put("row", deletion.bytes()); }
    SECTION("a deleted key that ends with the mark's record") { batch.erase("row" + deletion.bytes()); }
    SECTION("a deleted key that begins with the mark") { batch.erase(mark + "row"); }
    SECTION("a span whose bounds are the mark") { batch.erase_span(mark, mark); }
    CHECK(failover({batch}).outcome() == "40001");
}
