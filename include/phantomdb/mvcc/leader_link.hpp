/// @file Defines `leader_link`: how a transaction locks and commits when another node decides about both.
///
/// The transaction reads its own node's store and keeps its writes to itself, as any other. Once a lock is granted, that store has
/// everything that the leader had applied at that moment, so the newest value under a locked key is the true one.
/// cluster/coordinator.hpp is the model; docs/internals/cluster.md has the reasons.
#pragma once

#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::mvcc {

struct commit_request;
struct held_label;

struct lock_request {
    std::string key;
    lock_mode mode = lock_mode::update;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & key & mode;
    }
};

/// Collects requests for locks, and reads of rows on other nodes, to send many in one call.
class lock_collector {
public:
    /// True: the request counts as granted, and the collector answers for that.
    virtual bool collect(std::string_view key, lock_mode mode, lock_wait wait) = 0;
    /// For the newest value of a key that another node has. True: the key counts as free and unchanged, and the collector answers for that.
    virtual bool defer_read(std::string_view key) = 0;

protected:
    ~lock_collector() = default;
};

/// What the layers above keep for as long as a link lives.
struct link_attachment {
    virtual ~link_attachment() = default;
};

/// Is told when a link is lost. Called on any thread, under locks of the node: it must not wait, nor use a link.
class loss_listener {
public:
    virtual void link_lost() noexcept = 0;

protected:
    ~loss_listener() = default;
};

/// Used by one thread at a time. Its destructor gives back the locks.
///
/// A link is *open* from its first answer on, and then belongs to the epoch of that leader. It is *lost* when the epoch ends or the two
/// nodes stop hearing each other. Whatever needs the leader throws serialization_failure on a lost link, and 57P03 where none can be
/// opened within `patience`.
class leader_link {
public:
    virtual ~leader_link() = default;

    /// Returns the epoch.
    virtual std::uint64_t open() = 0;

    /// As `lock_table::acquire`.
    virtual bool lock(std::string_view key, lock_mode mode, lock_wait wait, time_limit timeout,
                      interrupt const* cancel) = 0;
    /// Takes these locks in one call, in their order, up to the first that it would have to wait for. So it never changes the order
    /// in which a transaction gets its locks.
    virtual void lock_free_ones(std::span<lock_request const> wanted) = 0;
    /// Takes a lock at once, beside its holder, which is of the same session and has its lock in `epoch`.
    virtual void share_lock(std::string_view key, lock_mode mode, std::uint64_t epoch) = 0;
    virtual bool holds(std::string_view key, lock_mode mode) const = 0;
    /// As `lock_owner::locks` and `lock_table::release_since`.
    virtual std::size_t locks() const = 0;
    virtual void release_since(std::size_t mark) noexcept = 0;
    /// Throws serialization_failure if the link has taken locks and is lost.
    virtual void require_locks() const = 0;

    /// Has the leader keep what is committed from now on, for the validation of SERIALIZABLE; take the snapshot afterwards. Where no
    /// leader answers the transaction can still read, and its commit of writes fails.
    virtual void keep_commits() = 0;

    /// As of `transaction_host`, and the end of the link. Both throw 08007 where the outcome cannot be found out.
    virtual storage::lsn_type commit(commit_request request) = 0;
    virtual void hold(commit_request request, held_label const& label, std::size_t most_held) = 0;

    /// Has the leader answer a question of the layers above, and throws what it throws. The question may be answered twice.
    virtual std::string ask(std::string question) = 0;
    /// The same for one that commits something: it is answered at most once, and this node has the commit afterwards. 08007 where
    /// the answer is lost.
    virtual std::string decide(std::string question) = 0;

    /// `listener` outlives the link. Where the leader is this node, its lock table knows the link as `owner`. Before the first call.
    virtual void watch(loss_listener& listener, std::uint64_t owner) = 0;

    time_limit patience{};
    storage::spill_account* spill = nullptr;  ///< It serves the copy of the locks that the link keeps.
    std::unique_ptr<link_attachment> attachment;
    link_attachment* node_attachment = nullptr;  ///< All links of a node share it. It is null with one Raft group.
};

}  // namespace phantomdb::mvcc
