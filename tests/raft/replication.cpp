#include <phantomdb/raft/replication.hpp>

#include "raft/group.hpp"
#include "support/catch.hpp"

#include <set>

using namespace phantomdb;
using namespace phantomdb::raft;
using test::entries_of;
using test::terms_of;

namespace {

using terms = std::vector<term_number>;

memory_log stored_of(terms const& of) {
    memory_log made;
    made.append(entries_of(of));
    return made;
}
progress probed_after(log_index last) {
    progress peer;
    peer.next = last + 1;
    peer.recently_active = true;
    peer.flight = inflights(10);
    return peer;
}
terms terms_of_log(raft_log<memory_log> const& log) {
    terms found;
    for (log_index i = log.first_index(); i <= log.last_index(); ++i) found.push_back(*log.term(i));
    return found;
}

/// Two logs as they can come to be: the leader of each term has the beginning of an older log, and appends to it.
std::pair<terms, terms> two_logs(sim::random_source& random) {
    std::vector<terms> logs(1);
    for (term_number term = 1; term <= 8; ++term) {
        terms next = logs[random.below(logs.size())];
        next.resize(random.below(next.size() + 1));
        next.insert(next.end(), 1 + random.below(5), term);
        logs.push_back(next);
    }
    terms const& follower = logs[random.below(logs.size())];
    return {logs.back(), follower};
}

}  // namespace

TEST_CASE(
    "replication: whatever a follower has, it comes to have the leader's log, after one refusal a term and one more at "
    "most") {
    sim::random_source random(1);
    for (int run = 0; run < 2000; ++run) {
        auto const [ours, theirs] = two_logs(random);
        memory_log const leader_stored = stored_of(ours), follower_stored = stored_of(theirs);
        raft_log<memory_log> const leader(leader_stored, no_limit);
        raft_log<memory_log> follower(follower_stored, no_limit);
        progress peer = probed_after(leader.last_index());
        std::size_t refusals = 0;
        while (peer.match < leader.last_index()) {
            auto m = next_message(leader, 2, peer, random.below(50), true);
            REQUIRE(m.has_value());
            m->from = 1;
            message const reply = accept_entries(follower, *m);
            if (reply.rejected) {
                ++refusals;
                REQUIRE(hear_refusal(leader, peer, reply));
                CHECK_FALSE(hear_refusal(leader, peer, reply));  // it comes twice
            } else {
                REQUIRE(hear_acknowledgement(leader, peer, reply.index));
            }
        }
        CHECK(terms_of_log(follower) == ours);
        CHECK(refusals <= std::set<term_number>(theirs.begin(), theirs.end()).size() + 1);
    }
}

TEST_CASE("replication: who needs what is gone gets an image, if it is there to take it and a member in it") {
    memory_log stored = stored_of({1, 1, 1, 1});
    stored.compact(3);
    raft_log<memory_log> const log(stored, no_limit);
    progress peer = probed_after(1);
    auto const keep_image_with = [&](node_set members) {
        image made;
        made.id = {1, 3};
        made.members.voters.incoming.voters = std::move(members);
        stored.keep(std::make_shared<image const>(std::move(made)));
    };
    CHECK(next_message(log, 2, peer, no_limit, true)->kind == message_kind::append);  // none is made yet
    keep_image_with({1});
    peer.paused = false;  // as a heartbeat's answer does
    CHECK(next_message(log, 2, peer, no_limit, true)->kind == message_kind::append);
    keep_image_with({1, 2});
    peer.paused = false;
    peer.recently_active = false;
    CHECK_FALSE(next_message(log, 2, peer, no_limit, true));
    CHECK(peer.state == progress_state::probe);
    peer.recently_active = true;
    auto const m = next_message(log, 2, peer, no_limit, true);
    REQUIRE(m.has_value());
    CHECK(m->kind == message_kind::image);
    CHECK(m->image == stored.image());
    CHECK_FALSE(next_message(log, 2, peer, no_limit, true));  // it is on its way
    CHECK(hear_acknowledgement(log, peer, 3));
    CHECK(peer.state == progress_state::replicate);
    CHECK(next_message(log, 2, peer, no_limit, true)->entries.size() == 1);
}

TEST_CASE("replication: who has more than the leader knows catches up without an image") {
    memory_log stored = stored_of({1, 1, 1, 1});
    stored.compact(3);
    raft_log<memory_log> const log(stored, no_limit);
    for (terms const& theirs : {terms{1, 1}, terms{1, 1, 1}}) {
        memory_log const follower_stored = stored_of(theirs);
        raft_log<memory_log> follower(follower_stored, no_limit);
        progress peer = probed_after(1);
        auto const probe = next_message(log, 2, peer, no_limit, true);
        REQUIRE(probe.has_value());
        CHECK_FALSE(next_message(log, 2, peer, no_limit, true));  // once a heartbeat
        message const reply = accept_entries(follower, *probe);
        REQUIRE(reply.rejected == (theirs.size() == 2));
        if (reply.rejected) {
            CHECK_FALSE(hear_refusal(log, peer, reply));
            CHECK(peer.next == 2);
        } else {
            CHECK(hear_acknowledgement(log, peer, reply.index));
            CHECK(next_message(log, 2, peer, no_limit, true)->entries.size() == 1);
        }
    }
}

TEST_CASE("replication: the answer to a message of an older term is no acknowledgement") {
    memory_log const stored = stored_of({1, 1, 2});
    raft_log<memory_log> const log(stored, no_limit);
    progress peer = probed_after(2), empty = probed_after(0);
    CHECK_FALSE(hear_acknowledgement(log, peer, 0));
    CHECK(peer.next == 3);
    CHECK(hear_acknowledgement(log, empty, 0));
    CHECK(empty.state == progress_state::replicate);
}

TEST_CASE("replication: without entries a message is sent only where asked for") {
    memory_log const stored = stored_of({1, 1});
    raft_log<memory_log> const log(stored, no_limit);
    progress peer = probed_after(2);
    CHECK_FALSE(next_message(log, 2, peer, no_limit, false));
    CHECK(next_message(log, 2, peer, no_limit, true)->entries.empty());
}
