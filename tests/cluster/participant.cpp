// The leader's side of calls, message by message: what late, double and hostile ones may do. databases.cpp has both sides under faults.

#include <phantomdb/cluster/participant.hpp>

#include "support/catch.hpp"

#include <deque>
#include <string>
#include <vector>

using namespace phantomdb;
using cluster::call_kind, cluster::call_message;
using namespace std::chrono_literals;

namespace {

/// A real lock table, and a list in the place of the log.
struct listing_shard {
    struct snapshot {
        storage::lsn_type at;
        storage::lsn_type lsn() const { return at; }
    };

    std::uint64_t epoch() const { return current_epoch; }
    bool is_handing_over() const { return hands_over; }
    snapshot stored() const { return {commits.size()}; }
    mvcc::lock_table& locks() { return table; }
    storage::spill_account* spill_account() const { return nullptr; }
    std::uint64_t new_transaction_id() { return ++last_id; }
    snapshot begin_serializable(std::uint64_t) { return stored(); }
    void end_serializable(std::uint64_t) {}
    storage::lsn_type commit(mvcc::commit_request request) {
        commits.push_back(request.batch.bytes());
        return commits.size();
    }
    void hold(mvcc::commit_request, mvcc::hold_request) {}

    std::uint64_t current_epoch = 2, last_id = 0;
    bool hands_over = false;
    mvcc::lock_table table;
    std::vector<std::string> commits;
};

struct leader_on_stage final : cluster::call_surroundings, cluster::leader_services {
    void send(raft::node_id, call_message const& message) noexcept override { sent.push_back(message); }
    std::chrono::milliseconds now() const override { return time; }
    void wait(std::unique_lock<std::mutex>&, std::condition_variable&, std::function<bool()> const&,
              std::chrono::milliseconds) override {}
    void run(std::function<void()> task) override { tasks.push_back(std::move(task)); }
    std::string answer(std::string_view question, std::uint64_t) override { return std::string(question); }
    void around_commit(storage::write_batch&, std::function<void()> const& commit) override { commit(); }

    void finish_tasks() {
        for (; !tasks.empty(); tasks.pop_front()) tasks.front()();
    }
    /// The last reply to a message of node 2.
    call_message reply_to(call_message const& message) {
        sent.clear();
        leader.receive(2, message);
        finish_tasks();
        REQUIRE_FALSE(sent.empty());
        return sent.back();
    }
    void pass(std::chrono::milliseconds span) {
        time += span;
        leader.tick();
        finish_tasks();
    }

    listing_shard shard;
    cluster::participant<listing_shard> leader{*this, shard, *this};
    std::chrono::milliseconds time{0};
    std::vector<call_message> sent;
    std::deque<std::function<void()>> tasks;
};

call_message call_of(call_kind kind, std::uint64_t ticket, std::uint64_t serial, std::string body = {}) {
    return {kind, 77, 2, 1, ticket, serial, 0, false, 0, std::move(body)};
}
call_message first_lock() { return call_of(call_kind::lock, 0, 1, codec::pack(cluster::lock_call{{{"key"}}})); }
call_message commit_with(std::uint64_t ticket, std::uint64_t serial) {
    storage::write_batch batch;
    batch.put("key", "value");
    cluster::commit_call call;
    call.batch = batch.bytes();
    return call_of(call_kind::commit, ticket, serial, codec::pack(call));
}

}  // namespace

TEST_CASE("participant: a commit that comes twice is made once") {
    leader_on_stage stage;
    call_message const commit = commit_with(stage.reply_to(first_lock()).ticket, 2);
    stage.leader.receive(2, commit);
    stage.leader.receive(2, commit);
    CHECK(stage.sent.back().kind == call_kind::working);
    stage.finish_tasks();
    CHECK(stage.sent.back().kind == call_kind::done);
    call_message const late = stage.reply_to(commit);
    CHECK(late.kind == call_kind::lost);
    CHECK(late.applied == 1);
    REQUIRE(stage.shard.commits.size() == 1);
    CHECK(stage.shard.commits[0].ends_with(cluster::commit_mark(77, 1)));
    CHECK(stage.shard.table.locked_keys() == 0);
}

TEST_CASE("participant: a late copy of the first call does not bring back locks that were given up") {
    leader_on_stage stage;
    std::uint64_t const ticket = stage.reply_to(first_lock()).ticket;
    stage.pass(3s);
    CHECK(stage.shard.table.locked_keys() == 1);
    stage.pass(2s);
    CHECK(stage.shard.table.locked_keys() == 0);
    CHECK(stage.reply_to(first_lock()).ticket != ticket);
    CHECK(stage.reply_to(commit_with(ticket, 2)).kind == call_kind::lost);
    CHECK(stage.shard.commits.empty());
}

TEST_CASE("participant: a transaction is not called lost while its commit is on its way") {
    leader_on_stage stage;
    std::uint64_t const ticket = stage.reply_to(first_lock()).ticket;
    stage.leader.receive(2, commit_with(ticket, 2));
    stage.time += 10s;
    stage.leader.tick();
    stage.leader.receive(2, call_of(call_kind::probe, ticket, 2));
    CHECK(stage.sent.back().kind == call_kind::working);
    stage.finish_tasks();
    CHECK(stage.shard.commits.size() == 1);
}

TEST_CASE("participant: locks end with the roll, the process and the epoch") {
    leader_on_stage stage;
    std::uint64_t const ticket = stage.reply_to(first_lock()).ticket;
    call_message roll = call_of(call_kind::roll, 0, 0, codec::pack(cluster::roll_call{{1, ticket}}));
    stage.reply_to(roll);
    roll.body = codec::pack(cluster::roll_call{});
    roll.transaction = 0;  // older than the transaction
    stage.reply_to(roll);
    CHECK(stage.shard.table.locked_keys() == 1);
    SECTION("a roll without it") {
        roll.transaction = 1;
        stage.reply_to(roll);
    }
    SECTION("another process of its node") {
        roll.process = 78;
        stage.reply_to(roll);
    }
    SECTION("another epoch") {
        stage.shard.current_epoch = 0;
        CHECK(stage.reply_to(commit_with(ticket, 2)).kind == call_kind::elsewhere);
        stage.pass(1ms);
    }
    CHECK(stage.shard.table.locked_keys() == 0);
    CHECK(stage.leader.transactions() == 0);
}

TEST_CASE("participant: before a hand-over, transactions go on and none begins") {
    leader_on_stage stage;
    std::uint64_t const ticket = stage.reply_to(first_lock()).ticket;
    stage.shard.hands_over = true;
    call_message next = first_lock();
    next.transaction = 2;
    CHECK(stage.reply_to(next).kind == call_kind::elsewhere);
    CHECK(stage.leader.transactions() == 1);
    CHECK(stage.reply_to(commit_with(ticket, 2)).kind == call_kind::done);
    CHECK(stage.leader.transactions() == 0);
}

TEST_CASE("participant: a damaged body and an unknown kind fail that call alone") {
    leader_on_stage stage;
    std::uint64_t const ticket = stage.reply_to(first_lock()).ticket;
    CHECK(stage.reply_to(call_of(call_kind::lock, ticket, 2, "no archive")).kind == call_kind::failed);
    CHECK(stage.reply_to(call_of(static_cast<call_kind>(99), ticket, 3)).kind == call_kind::failed);
    CHECK(stage.reply_to(call_of(call_kind::part, ticket, 4, "in ")).kind == call_kind::done);
    CHECK(stage.reply_to(call_of(call_kind::ask, ticket, 5, "parts")).body == "in parts");
    CHECK(stage.shard.table.locked_keys() == 1);
}
