/// @file Defines how a transaction reaches the leader of one Raft group, on its own node or on another.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/transaction_link.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/mvcc/lock_owner.hpp>

#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::cluster {

/// Borrows a transaction's link to a group's leader, or its lock owner if this node is the leader.
class group_contact {
public:
    group_contact(group_node& node, transaction_link& link) : node_(&node), link_(&link) {}
    group_contact(group_node& node, group_replica& replica, std::unique_ptr<mvcc::lock_owner>& owner,
                  std::uint64_t epoch)
        : node_(&node), replica_(&replica), owner_(&owner), epoch_(epoch) {}

    /// Returns 0 before the leader has answered.
    std::uint64_t epoch() const { return link_ != nullptr ? link_->epoch() : epoch_; }

    lock_result lock(lock_order& order, mvcc::interrupt const* cancel) const {
        order.time = node_->time().now();
        if (link_ == nullptr) {
            if (replica_->shard().epoch() != epoch_) throw mvcc::lock_table::leadership_lost();
            return replica_->lock({*owner_, epoch_, cancel}, order);
        }
        ++node_->counters().calls;
        lock_result result;
        link_->lock_in_group(codec::pack(order), cancel, [&](std::string_view reply) {
            result = codec::unpack<lock_result>(reply);
            return granted_locks(order, result);
        });
        node_->time().raise(result.time);
        return result;
    }

    /// Ends the transaction's part in the group, whatever the result is.
    commit_result commit(commit_order order) const {
        order.locks.time = node_->time().now();
        if (link_ == nullptr) return replica_->commit({*owner_, epoch_, nullptr}, std::move(order));
        ++node_->counters().calls;
        auto const position = order.locks.reads ? std::optional(order.locks.reads->position) : std::nullopt;
        bool const prepares = !order.participants.empty(), is_held = order.label.has_value();
        std::string const body = codec::pack(std::exchange(order, {}));
        coordinator::commit_reply const reply = prepares ? coordinator::commit_reply{link_->prepare_in_group(body)}
                                                         : link_->commit_in_group(body, is_held, position);
        if (!reply.body) return {order_status::done, node_->time().now(), reply.marked_at};
        auto const result = codec::unpack<commit_result>(*reply.body);
        node_->time().raise(result.time);
        return result;
    }

private:
    static std::vector<mvcc::lock_request> granted_locks(lock_order const& order, lock_result const& result) {
        std::vector<mvcc::lock_request> granted;
        if (result.status != order_status::done) return granted;
        for (std::string const& key : order.tables) granted.push_back({key, mvcc::lock_mode::key_share});
        for (shard_claim const& claim : order.claims)
            granted.push_back({ownership_key(claim.number), mvcc::lock_mode::key_share});
        for (std::size_t i = 0; i < result.granted; ++i) granted.push_back(order.keys.at(i));
        return granted;
    }

    group_node* node_;
    transaction_link* link_ = nullptr;
    group_replica* replica_ = nullptr;
    std::unique_ptr<mvcc::lock_owner>* owner_ = nullptr;
    std::uint64_t epoch_ = 0;
};

/// Has a transaction's locks in a group other than the root. The transaction's thread uses it, and the destructor
/// releases the locks.
class group_part {
public:
    group_part(group_node& node, group_id group, mvcc::transaction_options const& options,
               storage::spill_account* spill, std::uint64_t transaction)
        : node_(node), replica_(node.replica(group)) {
        if (replica_ != nullptr && admit()) {
            owner_ = std::make_unique<mvcc::lock_owner>(transaction | mvcc::local_owner_bit, spill);
            return;
        }
        replica_.reset();
        link_ = std::make_unique<transaction_link>(node.calls_to(group));
        link_->spill = spill;
        if (options.leader_timeout_ms != 0) link_->patience = std::chrono::milliseconds(options.leader_timeout_ms);
    }
    group_part(group_part const&) = delete;
    group_part& operator=(group_part const&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): The lock table reserves memory before it has to grant a lock.
    ~group_part() {
        if (owner_ != nullptr) replica_->shard().locks().release_all(*owner_);
        if (replica_ != nullptr) replica_->shard().writer_ended();
    }

    group_contact contact() {
        return link_ != nullptr ? group_contact(node_, *link_) : group_contact(node_, *replica_, owner_, epoch_);
    }
    std::size_t locks() const { return link_ != nullptr ? link_->locks() : owner_ != nullptr ? owner_->locks() : 0; }
    bool holds(std::string_view key, mvcc::lock_mode mode) const {
        if (link_ != nullptr) return link_->holds(key, mode);
        return owner_ != nullptr && replica_->shard().locks().holds(*owner_, key, mode);
    }
    void release_since(std::size_t mark) {
        if (link_ != nullptr) link_->release_since(mark);
        if (owner_ != nullptr) replica_->shard().locks().release_since(*owner_, mark);
    }
    void require_locks() const {
        if (link_ != nullptr) link_->require_locks();
        else if (locks() > 0 && replica_->shard().epoch() != epoch_) throw mvcc::lock_table::leadership_lost();
    }

private:
    /// Returns whether this node leads the group, and will wait for the transaction before it hands the group over.
    bool admit() {
        mvcc::local_shard& shard = replica_->shard();
        auto const epoch = shard.admit_writer();
        if (!epoch) return false;
        epoch_ = *epoch;
        if (epoch_ != 0 && !shard.is_handing_over()) return true;
        shard.writer_ended();
        return false;
    }

    group_node& node_;
    std::shared_ptr<group_replica> replica_;  // It is null if there is a link.
    std::uint64_t epoch_ = 0;
    std::unique_ptr<mvcc::lock_owner> owner_;
    std::unique_ptr<transaction_link> link_;
};

}  // namespace phantomdb::cluster
