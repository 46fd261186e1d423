/// @file Defines `sequence_states`: the counters behind nextval, which no transaction takes back.
///
/// A state in the store may be ahead of the numbers given out by up to `reserved_ahead`: it is written before they are, in a
/// transaction of its own whose commit does not wait for the disk. The log keeps commits in order, so when a commit that used
/// a number is durable, its reservation is too; who has used numbers and writes nothing waits for `stored`. After a crash, numbers
/// are skipped, never given twice.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/schema/sequence_descriptor.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/value/datum.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// As it lies in the store, and as `SELECT * FROM sequence` shows it.
struct sequence_state {
    std::int64_t last_value = 1;
    bool is_called = false;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & last_value & is_called;
    }
};

/// Numbers of a sequence that follow each other.
struct number_block {
    std::int64_t first = 0, step = 1, count = 0;
    std::uint64_t turn = 0;  ///< tells whether anybody has used the sequence since

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & first & step & count & turn;
    }
};

/// What `currval` and `lastval` answer: the numbers that a session, or a typed transaction, has taken.
struct taken_numbers {
    std::map<schema::object_id, std::int64_t> by_sequence;
    schema::object_id last = 0;

    void note(schema::object_id sequence, std::int64_t number) {
        by_sequence[sequence] = number;
        last = sequence;
    }
    /// 55000 where none was taken.
    std::int64_t of(schema::sequence_descriptor const& sequence) const {
        if (auto const found = by_sequence.find(sequence.id); found != by_sequence.end()) return found->second;
        throw error(errc::object_not_in_prerequisite_state,
                    "currval of sequence \"" + sequence.name + "\" is not yet defined in this session");
    }
    std::int64_t newest() const {
        if (auto const found = by_sequence.find(last); found != by_sequence.end()) return found->second;
        throw error(errc::object_not_in_prerequisite_state, "lastval is not yet defined in this session");
    }
};

/// All sequences of a database. Thread-safe.
class sequence_states {
public:
    static constexpr std::int64_t reserved_ahead = 32;
    using begin_transaction = std::function<sql_transaction(mvcc::transaction_options)>;

    explicit sequence_states(begin_transaction begin) : begin_(std::move(begin)) {}

    /// A new sequence. Kept in memory until its transaction ends: `make_durable` before its commit, `forget` after a rollback.
    void create(schema::sequence_descriptor const& sequence);
    /// Makes a sequence continue at `value`, which lies within its bounds. The store learns of it as of a new sequence:
    /// `make_durable` before the commit. Each call of `forget` undoes one restart. Until then, other transactions that
    /// use the sequence wait for `transaction`, which must hold the sequence's `table_lock_key`.
    void restart(schema::sequence_descriptor const& sequence, std::int64_t value, sql_transaction const& transaction);
    /// Has a sequence that `transaction` adds go on behind `last`.
    static void begin_behind(sql_transaction& transaction, schema::object_id id, std::int64_t last) {
        begin_with(transaction, id, {last, true});
    }
    static void begin_with(sql_transaction& transaction, schema::object_id id, sequence_state state);
    void make_durable(sql_transaction& transaction, schema::object_id id);
    void committed(schema::object_id id);
    void forget(schema::object_id id);

    /// Reads all states from the store again when they are needed: another process may have gone on counting.
    void forget_all();

    /// The state once the next number is taken. 2200H at the end of a sequence that does not cycle.
    static sequence_state after(schema::sequence_descriptor const& sequence, sequence_state state) {
        if (!state.is_called) return {state.last_value, true};
        std::int64_t const step = sequence.increment;
        bool const up = step > 0;
        int128 const next = static_cast<int128>(state.last_value) + step;
        if (up ? next <= sequence.maximum : next >= sequence.minimum) return {static_cast<std::int64_t>(next), true};
        if (sequence.cycle) return {up ? sequence.minimum : sequence.maximum, true};
        throw error(sqlstate{"2200H"}, std::string("nextval: reached ") + (up ? "maximum" : "minimum") +
                                           " value of sequence \"" + sequence.name + "\" (" +
                                           std::to_string(up ? sequence.maximum : sequence.minimum) + ")");
    }
    /// For setval. 22003 outside of the sequence's bounds.
    static void require_within(schema::sequence_descriptor const& sequence, std::int64_t value);

    /// The next number. Throws as `after`.
    std::int64_t next(schema::sequence_descriptor const& sequence, sql_transaction* caller = nullptr) {
        return take(sequence, 1, caller).first;
    }

    /// The next numbers: one or more, up to `most` and to the sequence's bound.
    number_block take(schema::sequence_descriptor const& sequence, std::int64_t most, sql_transaction* caller = nullptr,
                      bool is_lease = false) {
        auto found = of(sequence.id, &sequence);
        std::unique_lock hold(found->mutex);
        if (found->restarted_by != 0) [[unlikely]]
            await_restart(sequence, caller, found, hold);
        number_block block{after(sequence, found->state).last_value, sequence.increment, 1, 0};
        if (most > 1 && (!is_lease || begin_lease(*found, sequence))) {
            int128 const bound = block.step > 0 ? sequence.maximum : sequence.minimum;
            block.count =
                static_cast<std::int64_t>(std::clamp<int128>((bound - block.first) / block.step + 1, 1, most));
        }
        int128 const last = block.first + static_cast<int128>(block.step) * (block.count - 1);
        if (!found->uncommitted && found->reserved < block.count) {
            std::int64_t const ahead = reserves_by_rate_ ? adapt_reservation(*found, sequence, block) : reserved_ahead;
            int128 const farthest = last + static_cast<int128>(block.step) * ahead;
            bool const fits = farthest <= sequence.maximum && farthest >= sequence.minimum;
            store(sequence.id, {static_cast<std::int64_t>(fits ? farthest : last), true}, found->epoch);
            found->reserved = block.count + (fits ? ahead : 0);
        }
        found->reserved -= block.count;
        found->state = {static_cast<std::int64_t>(last), true};
        block.turn = ++found->turn;
        return block;
    }
    /// A node uses a leased block for at most this long after it has sent its request.
    static constexpr std::chrono::milliseconds lease_duration{1000};

    /// Returns numbers for all sessions of another node (table/sequence_blocks.hpp). Setting or restarting the sequence
    /// waits until that node has stopped using them. Throws as `take`.
    number_block lease(schema::sequence_descriptor const& sequence, std::int64_t most);
    /// A new leader must call this if its predecessor may have leased blocks.
    void inherit_leases();

    /// Has the sequence give the rest of a block again, unless it was used or set since.
    void take_back(schema::object_id id, number_block const& rest);

    /// setval. Throws as `require_within`.
    void set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called,
             sql_transaction* caller = nullptr);

    /// Calls `commit`, which stores these states for a transaction of another node, and counts on from them. Nobody takes a number of
    /// these sequences meanwhile: the reservation would overwrite the new state.
    template <class Commit>
    void replace(std::map<schema::object_id, sequence_state> const& states, Commit const& commit) {
        std::vector<std::pair<std::shared_ptr<counter>, sequence_state>> counters;
        std::vector<std::unique_lock<std::mutex>> held;
        for (auto const& [id, state] : states) counters.emplace_back(of(id, nullptr), state);
        for (auto const& entry : counters) held.emplace_back(entry.first->mutex);
        for (auto const& entry : counters) await_leases(*entry.first);
        commit();
        for (auto const& [one, state] : counters) {
            if (!one->uncommitted) one->state = state, one->reserved = 0, ++one->turn;
        }
    }

    /// Where the log has the newest reservation. What stands up to there has to be durable before anybody is told a number.
    storage::lsn_type stored() const { return stored_.load(std::memory_order_acquire); }

    /// Where another node counts, this is what it has reserved.
    sequence_state now(schema::sequence_descriptor const& sequence);

private:
    struct counter {
        std::mutex mutex;
        sequence_state state;
        std::int64_t reserved = 0;  // numbers that may still be given out before the store must be told
        std::uint64_t turn = 0;     // counts changes of the state
        bool uncommitted = false;
        std::uint64_t epoch = 0;          // in which the state was read
        std::shared_ptr<counter> before;  // of one that was restarted and is not committed: what a rollback brings back
        std::uint64_t restarted_by = 0;   // The id of the transaction whose restart is not committed yet.
        std::int64_t ahead = 0;           // The last reservation by rate was so far ahead, at this time.
        std::chrono::steady_clock::time_point reserved_at;
        std::chrono::steady_clock::time_point leased_until;
        std::atomic<bool> is_replaced{false};  // A restart has replaced this counter, but a request may still reach it.
    };

    // The caller of these two holds the counter's mutex.
    /// Returns false if the sequence has too few values left, because the unused rest of a leased block is lost.
    static bool begin_lease(counter& state, schema::sequence_descriptor const& sequence);
    void await_leases(counter const& state) const;

    /// Returns how far the reservation for `block` reaches beyond it.
    static std::int64_t adapt_reservation(counter& state, schema::sequence_descriptor const& sequence,
                                          number_block const& block);

    /// Waits until no other transaction has an uncommitted restart of the sequence. `current` is then its counter, and
    /// `hold` locks it. Throws `serialization_failure` if there is no `caller` that could wait.
    void await_restart(schema::sequence_descriptor const& sequence, sql_transaction* caller,
                       std::shared_ptr<counter>& current, std::unique_lock<std::mutex>& hold);

    static std::string key(schema::object_id id);

    std::shared_ptr<counter> find(schema::object_id id);
    std::shared_ptr<counter> of(schema::object_id id, schema::sequence_descriptor const* sequence) {
        std::lock_guard hold(mutex_);
        auto& found = counters_[id];
        if (!found) {
            found = std::make_shared<counter>();
            found->state = {sequence ? sequence->start : 1, false};
            auto transaction = begin_({.read_only = true});
            found->epoch = transaction.epoch();
            if (auto stored = transaction.get(key(id))) found->state = codec::unpack<sequence_state>(*stored);
        }
        return found;
    }

    void store(schema::object_id id, sequence_state state, std::uint64_t epoch);

    begin_transaction begin_;
    // With several Raft groups, every node receives each reservation, so a busy sequence reserves a second's worth.
    std::atomic<bool> reserves_by_rate_{false};
    std::atomic<std::chrono::steady_clock::time_point> inherited_leases_end_{std::chrono::steady_clock::time_point()};
    std::atomic<storage::lsn_type> stored_{0};
    std::mutex mutex_;
    std::map<schema::object_id, std::shared_ptr<counter>> counters_;
};

}  // namespace phantomdb::exec
