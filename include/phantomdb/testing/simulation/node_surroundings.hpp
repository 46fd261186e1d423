/// @file Defines `node_surroundings`: the time, the network and the clients of a simulated node. Private to the library and its tests.
#pragma once

#include <phantomdb/raft/message.hpp>
#include <phantomdb/sim/network.hpp>
#include <phantomdb/sim/random.hpp>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>

namespace phantomdb::testing {

/// The database has broken a promise of its own.
struct violation : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Mistakes of who hosts a replicated database, each of which the project's own simulation has to find.
/// Programs that use `testing::world` get none of them.
#define PHANTOMDB_BLUNDERS(X) \
    X(takes_commits_of_old_epochs, "takes commits of old epochs") \
    X(notes_its_position_apart, "notes apart from the data how far they are applied") \
    X(applies_out_of_order, "applies out of order") \
    X(applies_again, "applies again after a restart") \
    X(forgets_a_pending_image, "forgets an image that a crash has kept from being installed") \
    X(keeps_what_an_image_lacks, "keeps what an image lacks") \
    X(names_images_too_high, "says of an image that it is newer than it is") \
    X(reads_without_asking, "reads without asking whether it is fresh") \
    X(asks_afterwards_alone, "asks after the read, and not whether that is still all there is") \
    X(acknowledges_by_index, "takes a commit for done when any entry is applied at its index") \
    X(acknowledges_unsynced, "acknowledges what is not synced") \
    X(begins_epochs_early, "takes writes before everything of other leaders is applied") \
    X(compacts_too_far, "forgets entries that are in no checkpoint") \
    X(takes_unknown_for_refused, "says of a commit of unknown fate that it was refused") \
    X(locks_without_catching_up, "takes a lock of the leader for granted before it has the leader's rows") \
    X(overlooks_commit_marks, "does not look for its commits in the log") \
    X(settles_commits_too_soon, "takes the end of an epoch for the end of its commits") \
    X(keeps_locks_of_silent_nodes, "keeps the locks of nodes that are gone") \
    X(gives_out_images_early, "gives out an image that a holder of shards is behind of") \
    X(forgets_entries_of_holders, "forgets entries that a holder of shards has not applied") \
    X(answers_with_newest_rows, "answers other nodes with its newest rows") \
    X(answers_before_applying, "answers other nodes before it has applied what they have") \
    X(forgets_snapshots_of_others, "keeps no past for the snapshots of other nodes")

enum class blunder : std::uint8_t {
    none,
#define X(name, text) name,
    PHANTOMDB_BLUNDERS(X)
#undef X
};
inline constexpr std::string_view blunder_texts[]{"none",
#define X(name, text) text,
                                                  PHANTOMDB_BLUNDERS(X)
#undef X
};
#undef PHANTOMDB_BLUNDERS

/// What ought to happen now and then to replicated databases.
#define PHANTOMDB_SIGHTS(X) \
    X(commit_refused, "a commit is refused, as another leader's entry has its place") \
    X(commit_unknown, "a node gives up a commit without knowing what becomes of it") \
    X(unknown_was_done, "a commit of unknown fate was done") \
    X(unknown_was_not_done, "a commit of unknown fate was not done") \
    X(old_epoch, "a transaction comes to commit after the epoch in which it began") \
    X(follower_write, "a write is tried on a node that takes none") \
    X(remote_commit, "a node that does not lead commits") \
    X(remote_commit_outlives_leader, "a node finds its commit in the log of the next leader") \
    X(call_sent_again, "a call was lost, and is sent again") \
    X(call_in_parts, "a call comes in parts") \
    X(ticket_lost, "the leader no longer knows a transaction of another node") \
    X(not_serializable, "a transaction is refused for what others have written") \
    X(row_locked, "a row is locked by another transaction") \
    X(statement_restart, "a row has changed since it was seen") \
    X(read_by_follower, "a node reads that does not lead") \
    X(read_by_lease, "a leader reads by its lease") \
    X(read_given_up, "a node does not hear in time whether it may read") \
    X(led_no_more, "a read turns out to be one of a node that led no more") \
    X(read_too_soon, "a node that leads has read before it applied what others may have shown") \
    X(snapshot_outlives_image, "a snapshot is read after an image has replaced everything") \
    X(epoch_begun, "an epoch begins") \
    X(epoch_missed, "a node leads no more when its epoch is to begin") \
    X(image_made, "an image is made") \
    X(image_refused, "an image comes too late") \
    X(image_installed, "an image is installed") \
    X(image_resumed, "an image is installed after a crash") \
    X(half_a_store, "a store that was half replaced is made anew") \
    X(log_compacted, "a log is compacted") \
    X(checkpoint, "a checkpoint is written") \
    X(power_while_storing, "the power goes while entries are stored") \
    X(power_while_installing, "the power goes while an image is installed") \
    X(power_in_checkpoint, "the power goes during a checkpoint or a merge") \
    X(power_while_opening, "the power goes while a database is opened") \
    X(process_killed, "a process is killed") \
    X(process_stopped, "a process ends in order") \
    X(process_paused, "a process stands still for a while") \
    X(call_failed, "a file call fails, and the process ends") \
    X(no_room_for_entries, "there is no room for entries") \
    X(no_room_for_checkpoint, "there is no room for a checkpoint") \
    X(disk_stalled, "a disk stalls") \
    X(leadership_moved, "leadership is handed over") \
    X(member_added, "a node joins") \
    X(member_removed, "a node is removed") \
    X(leader_removed, "a leader is removed") \
    X(engine_changed, "a table moves to another engine as it is written anew") \
    X(shard_split, "a shard is split") \
    X(shards_merged, "two shards are merged") \
    X(table_put_beside, "a table is cut as another one is") \
    X(rows_from_another_node, "rows are read from another node") \
    X(answer_in_parts, "such rows come in parts") \
    X(past_lacking, "a holder no longer has a snapshot") \
    X(image_of_common_keys, "an image is made that has no shards") \
    X(laggard_dropped, "a node that holds up an image is taken off the map") \
    X(image_held_up, "an image is held up by a node on its map")

enum class sight : std::uint8_t {
#define X(name, text) name,
    PHANTOMDB_SIGHTS(X)
#undef X
};
inline constexpr std::string_view sight_texts[]{
#define X(name, text) text,
    PHANTOMDB_SIGHTS(X)
#undef X
};
#undef PHANTOMDB_SIGHTS
inline constexpr std::size_t sights = std::size(sight_texts);

/// What nodes send each other: messages of Raft, images with the file that goes with them, what became of these, and calls.
struct packet {
    raft::message message;
    std::shared_ptr<std::string const> file{};
    bool tells_of_image = false, installed = false;
    std::string call{};
};

/// Time is in milliseconds.
struct node_surroundings {
    explicit node_surroundings(std::uint64_t seed) : random(sim::mix(seed, 1)), network(sim::mix(seed, 2)) {}
    node_surroundings(node_surroundings const&) = delete;
    node_surroundings& operator=(node_surroundings const&) = delete;
    virtual ~node_surroundings() = default;

    /// Called by a client: lets everything else go on until `done()`.
    virtual void wait_for_commit(std::function<bool()> done) = 0;
    /// A node is about to go down; its open commits have their fate.
    virtual void node_ends(raft::node_id) {}
    /// A node is about to apply an entry.
    virtual void settle(raft::entry const&, raft::node_id) {}
    virtual void reach(sight) {}
    /// What a client may notice of a node.
    virtual void announce(raft::node_id node, std::string const& event) { say(node, event); }

    /// What happens is noted in a number, by which runs are compared.
    void note(std::uint64_t what, std::uint64_t more = 0) { trace = sim::mix(trace ^ what, now ^ more << 32); }

    /// For who looks at one run: a line on stdout.
    template <class... Parts>
    void say(raft::node_id node, Parts const&... parts) const {
        if (!is_told) return;
        std::ostringstream line;
        line << now << " node " << node << ": ";
        (line << ... << parts);
        std::puts(line.str().c_str());
    }

    std::uint64_t now = 0;
    bool is_chaos = true;  ///< nodes make trouble by themselves: slow disks, and power that goes while they open
    bool is_told = false;
    bool merges_writes = false;  ///< writes that wait take no time of their own, so no queue grows under many clients
    sim::random_source random;
    sim::network<packet> network;
    blunder made = blunder::none;
    std::map<raft::term_number, raft::node_id> leaders;
    std::uint64_t trace = 0;
};

}  // namespace phantomdb::testing
