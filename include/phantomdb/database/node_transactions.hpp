/// @file Defines the steps that a typed transaction takes on a node of a cluster. Private to the library.
///
/// On a node that writes anywhere, a typed transaction works as that of a SQL session with
/// `phantomdb.on_follower = serve` does (mvcc/leader_link.hpp). Without a cluster these functions add nothing.
#pragma once

#include <phantomdb/instance/cluster_node.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <thread>

namespace phantomdb::detail {

inline exec::sql_transaction begin_routed(data_directory::engine& parts,
                                          mvcc::transaction_options const& options = {}) {
    auto const* const node = parts.node.get();
    return parts.begin(node != nullptr ? node->route(options) : options);
}

/// Throws `read_only_sql_transaction` on a follower, unless the transaction can write through the leader.
inline void require_writable(data_directory::engine& parts, exec::sql_transaction& transaction) {
    if (!parts.group.refuse_writes || transaction.choose_leader() != nullptr) return;
    if (transaction.epoch() != 0 && typed_writes_anywhere(parts)) transaction.require_own_epoch();
    else parts.group.refuse_writes();
}

/// Waits until a new transaction sees every acknowledged commit, unless each of its statements will wait for that.
/// Returns false if the transaction must use `begin_at_fixed_time` instead.
inline bool catch_up_for_transaction(data_directory::engine& parts, mvcc::isolation level) {
    if (!parts.group.await_reads) return true;
    bool const keeps_snapshot = level != mvcc::isolation::read_committed;
    if (keeps_snapshot && parts.host->router() != nullptr) return false;
    if (keeps_snapshot || !typed_writes_anywhere(parts) || parts.host->epoch() != 0) parts.group.await_reads();
    return true;
}

/// Begins a transaction whose snapshot of several Raft groups gets its time now. Returns the catalog of that time.
[[gnu::noinline]] inline exec::stored_catalog::shared begin_at_fixed_time(data_directory::engine& parts,
                                                                          mvcc::transaction_options const& options,
                                                                          std::optional<exec::sql_transaction>& begun) {
    exec::stored_catalog::shared catalog;
    mvcc::take_consistent_snapshot([&] {
        catalog = parts.catalog->pair_with_snapshot(nullptr, [&] { begun.emplace(begin_routed(parts, options)); });
        return begun->snapshot();
    });
    return catalog;
}

/// Waits until a follower that writes has applied every acknowledged commit. A lock would do the same, but a row that
/// has not arrived yet is never locked.
inline void catch_up_with_leader(data_directory::engine& parts) {
    if (typed_writes_anywhere(parts) && parts.host->epoch() == 0) parts.group.await_reads();
}

inline void catch_up_for_statement(data_directory::engine& parts, exec::sql_transaction const& transaction) {
    if (transaction.level() == mvcc::isolation::read_committed) catch_up_with_leader(parts);
}

/// Returns the sequence values that a statement on a follower has requested and not used.
inline void return_sequence_values(exec::sql_transaction& transaction) {
    if (transaction.is_remote() && transaction.link()->attachment)
        exec::remote_counters::of(transaction)->give_back_all();
}

/// Returns true for the errors that a change of leader or a competing transaction causes.
inline bool is_transient(error const& failure) {
    constexpr sqlstate transaction_resolution_unknown{"08007"};
    return failure.code == errc::serialization_failure || failure.code == errc::deadlock_detected ||
           failure.code == errc::cannot_connect_now || failure.code == transaction_resolution_unknown;
}

/// Limits a wait for the cluster. It starts at its construction, and a limit of zero never passes.
class cluster_deadline {
public:
    explicit cluster_deadline(time_limit limit) : limit_ms_(limit.count) {}

    bool has_passed() const { return limit_ms_ != 0 && elapsed_ms() >= limit_ms_; }
    /// Returns zero only if there is no limit.
    time_limit remaining() const {
        return time_limit(limit_ms_ == 0 ? 0 : std::max<std::int64_t>(limit_ms_ - elapsed_ms(), 1));
    }

    /// Calls `work` until it succeeds, or throws its last error. The work must be idempotent, because an attempt whose
    /// outcome is unknown may be repeated.
    template <class Work, class Predicate>
    void retry(Work const& work, Predicate const& is_retryable) const {
        for (;; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
            try {
                return work();
            } catch (error const& failure) {
                if (!is_retryable(failure) || has_passed()) throw;
            }
        }
    }

private:
    std::int64_t elapsed_ms() const {
        return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - start_).count();
    }

    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
    std::int64_t limit_ms_;
};

}  // namespace phantomdb::detail
