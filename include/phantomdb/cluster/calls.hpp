/// @file Defines calls: what a transaction on one node asks of the node that leads, and what it hears back.
///
/// 1. A transaction has one call under way at a time, and counts them (`serial`). The leader carries out each serial once, and keeps the
///    last reply.
/// 2. Messages may be lost, late or double. Who waits sends a `probe` now and then, and the call itself again only if the leader says
///    that it is `missing`.
/// 3. The first reply has a `ticket`, which names what the leader keeps for the transaction. Later calls show it. So a late copy of the
///    first call cannot bring back a transaction whose locks were given up in between.
/// 4. Twice a second a node sends the `roll` of its transactions. The leader ends those that are not on it, and all of a node that
///    falls silent.
///
/// `coordinator` is the side of the transaction, `participant` that of the leader. Neither has threads, clocks or sockets of its own:
/// `call_host` gives them real ones, the simulation others.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/raft/ids.hpp>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

inline constexpr sqlstate outcome_unknown{"08007"}, no_leader_answers{"57P03"};

/// Numbers are for ever; new ones come at the end. After each kind: its body, and that of the reply.
enum class call_kind : std::uint8_t {
    // Calls, which have serials.
    open,
    part,          ///< the next bytes of the body of a later call
    lock,          ///< `lock_call`; how many were granted
    release,       ///< the mark
    keep_commits,  ///< until the transaction ends
    commit,        ///< `commit_call`; the LSN, unless it is held
    ask,           ///< as the layers above mean it
    // Others to the leader.
    probe,
    cancel,  ///< a probe that also ends a wait for a lock
    end,
    roll,  ///< `roll_call`; `transaction` is the highest number that was given out
    // From the leader.
    done,
    failed,  ///< `call_error`
    working,
    missing,
    lost,       ///< the ticket is no longer known: nothing is carried out for it any more
    elsewhere,  ///< this node does not take writes in that epoch
    roll_heard,
    // Between any two nodes.
    about_shards,  ///< only the body and `applied` count: cluster/shards/messages.hpp
    // These are calls again. cluster/groups/messages.hpp has their bodies.
    lock_in_group,     ///< `lock_order`; `lock_result`
    commit_in_group,   ///< `commit_order`; `commit_result`
    prepare_in_group,  ///< `commit_order`; `commit_result`. It may be carried out twice.
    share_lock,        ///< `mvcc::lock_request`, which is granted whoever holds the key
    // These go between any two nodes, and `owner` is a Raft group other than the root.
    about_group,  ///< The body is a `call_message` for that group.
    leads_group,  ///< The sender leads the group in term `epoch`.
};

/// A transaction whose commit is its first call shows this ticket. The leader carries such a call out at most once.
inline constexpr std::uint64_t own_ticket = ~std::uint64_t{0};

constexpr bool is_from_leader(call_kind kind) { return kind >= call_kind::done && kind <= call_kind::roll_heard; }

struct call_message {
    call_kind kind = call_kind::open;
    std::uint64_t process = 0;  ///< of the transaction's node; another one after each start
    std::uint64_t epoch = 0;
    std::uint64_t transaction = 0;  ///< counted by that process
    std::uint64_t ticket = 0;
    std::uint64_t serial = 0;
    std::uint64_t owner = 0;        ///< in the lock table; 0: the leader chooses
    bool is_lasting = false;        ///< it holds the lock of a session, whose end no hand-over waits for
    storage::lsn_type applied = 0;  ///< by the leader, when it replied; `about_shards`: needed by the receiver
    std::string body{};

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & kind & process & epoch & transaction & ticket & serial & owner & is_lasting & applied & body;
    }
};

struct lock_call {
    std::vector<mvcc::lock_request> wanted;
    mvcc::lock_wait wait = mvcc::lock_wait::block;
    std::int64_t timeout_ms = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & wanted & wait & timeout_ms;
    }
};

struct commit_call {
    std::string batch;
    storage::lsn_type snapshot = 0;
    std::optional<mvcc::read_set> reads;
    bool is_stamped = false;
    std::optional<mvcc::held_label> label;  ///< of one that is to be held
    std::uint64_t most_held = 0;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & batch & snapshot & reads & is_stamped & label & most_held;
    }
};

/// Transactions and their tickets, by rising number.
using roll_call = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

struct call_error {
    std::string code, message, detail, hint;

    static call_error of(error const& e) { return {std::string(e.code.view()), e.message, e.detail, e.hint}; }
    error as_error() const {
        sqlstate state;
        code.copy(state.code, 5);
        return error(state, message).with_detail(detail).with_hint(hint);
    }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & code & message & detail & hint;
    }
};

/// The leader adds an erasure of this key to the batch of another node's transaction. That node applies the log itself,
/// so it sees whether its transaction was committed even if the leader dies before it replies. Other records may follow
/// the mark, but nodes of earlier releases find it only at the end of a batch.
inline std::string commit_mark(std::uint64_t process, std::uint64_t transaction) {
    std::string key = mvcc::notice_prefix(mvcc::notice_kind::commit_mark);
    for (std::uint64_t const number : {process, transaction}) {
        for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift));
    }
    return key;
}

/// Returns the transaction's number if `key` is a `commit_mark`, of whichever process.
inline std::optional<std::uint64_t> marked_transaction(std::string_view key) {
    static std::string const prefix = mvcc::notice_prefix(mvcc::notice_kind::commit_mark);
    if (key.size() != prefix.size() + 2 * sizeof(std::uint64_t) || !key.starts_with(prefix)) return std::nullopt;
    return mvcc::load_big_endian<std::uint64_t>(key, key.size() - sizeof(std::uint64_t));
}

struct call_limits {
    using milliseconds = std::chrono::milliseconds;

    milliseconds patience{5000};  ///< for a leader, for the log to arrive, and for the outcome of a commit
    milliseconds first_probe{20}, longest_probe{500}, roll_interval{500};
    /// A node gives up its transactions before the leader does, so that who holds a lock hears of its loss before another gets it.
    milliseconds leader_silence{3000}, caller_silence{4000};
    std::size_t part_bytes = std::size_t{1}
                             << 20;  ///< one frame must not hold up the heartbeats, which share its thread
    std::size_t body_bytes = std::size_t{1} << 30;
};

/// The outside world of both sides. Called from any thread, with their mutexes held.
class call_surroundings {
public:
    virtual ~call_surroundings() = default;

    /// To any node, this one too. The message may get lost; it does not arrive during the call.
    virtual void send(raft::node_id to, call_message const& message) noexcept = 0;
    virtual std::chrono::milliseconds now() const = 0;
    /// Returns once `done()`, or after `limit`. `hold` is unlocked meanwhile; who makes `done` true notifies `changed`.
    virtual void wait(std::unique_lock<std::mutex>& hold, std::condition_variable& changed,
                      std::function<bool()> const& done, std::chrono::milliseconds limit) = 0;
    /// Runs `task` later, and without waiting for other tasks to end: it may wait for a lock or a commit.
    virtual void run(std::function<void()> task) = 0;
    /// Returns false if the node is known to run a release without cluster/groups/snapshot_barrier.hpp.
    virtual bool has_barriers(raft::node_id) const { return true; }
};

}  // namespace phantomdb::cluster
