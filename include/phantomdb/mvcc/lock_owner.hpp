/// @file Defines `lock_owner`, one transaction's part of the lock table.
#pragma once

#include <phantomdb/mvcc/bulk_locks.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <boost/container/small_vector.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::mvcc {

class lock_table;

/// Tells threads apart, also from those that have ended: the system uses its own numbers again.
inline std::uint64_t thread_number() {
    static constinit std::atomic<std::uint64_t> last{0};
    thread_local constinit std::uint64_t mine = 0;
    if (mine == 0) [[unlikely]]
        mine = last.fetch_add(1, std::memory_order_relaxed) + 1;
    return mine;
}

/// The locks of one transaction. Used by the transaction's thread; its fields belong to the table.
class lock_owner {
public:
    /// Without an account, all locks stay in memory. The account must live as long as the owner takes locks.
    explicit lock_owner(std::uint64_t id, storage::spill_account* account = nullptr) : id_(id), account_(account) {}
    lock_owner(lock_owner const&) = delete;
    lock_owner& operator=(lock_owner const&) = delete;
    std::uint64_t id() const { return id_; }
    /// How many it has taken, or made stronger, and holds; as a mark for `release_since`.
    std::size_t locks() const { return steps_; }

    /// Identifies a transaction in the lock tables of all Raft groups.
    struct cluster_identity {
        std::uint64_t id = 0;    ///< It is 0 if the transaction is known only here.
        bool gives_way = false;  ///< It retries after a deadlock, so it is the preferred victim.
    };

private:
    friend class lock_table;
    struct entry;
    struct step {
        entry* lock;
        std::size_t number;
        bool was_held;
        lock_mode before{};  // where it was held: as what, before this step made it stronger
    };

    std::uint64_t id_;
    storage::spill_account* account_;
    std::size_t steps_ = 0;
    cluster_identity identity_;
    bool is_victim_ = false;
    std::unique_ptr<bulk_locks> bulk_;
    std::vector<step> held_;      // in the order in which they were taken
    entry* waits_for_ = nullptr;  // set while queued
    lock_mode wanted_{};
    std::chrono::system_clock::time_point waits_since_;
    std::uint64_t search_ = 0;  // the last deadlock search that came by
    std::uint64_t thread_ = 0;  // that has taken its last lock, or waits
    std::condition_variable granted_;
};

struct lock_owner::entry {
    struct holder {
        lock_owner* owner;
        lock_mode mode;
    };
    std::string key;
    std::size_t hash = 0;  // of the key
    using holder_list = boost::container::small_vector<holder, 1>;
    holder_list holders;
    std::vector<lock_owner*> queue;
};

}  // namespace phantomdb::mvcc
