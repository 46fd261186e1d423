/// @file Defines `remote_counters`: numbers of sequences and of rows for a transaction whose node does not lead.
///
/// The leader counts for all nodes, so numbers rise in the order in which they are asked for, as on one machine. A transaction that
/// takes many gets them in growing blocks, and returns what is left of a sequence's block when the client's statement ends.
#pragma once

#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

namespace phantomdb::exec {

class sequence_blocks;

/// Lives with the transaction's link. Everything throws as the link does.
class remote_counters final : public mvcc::link_attachment {
public:
    /// Null where the transaction is not remote.
    static remote_counters* of(sql_transaction& transaction) {
        mvcc::leader_link* const link = transaction.choose_leader();
        if (link == nullptr) return nullptr;
        if (!link->attachment) link->attachment = std::make_unique<remote_counters>(*link);
        return static_cast<remote_counters*>(link->attachment.get());
    }
    explicit remote_counters(mvcc::leader_link& link) : link_(link) {}

    std::uint64_t next_row_number(sql_transaction const& transaction, schema::object_id table);

    /// A sequence that the transaction makes or restarts is counted here, and nobody else sees that before the commit.
    void begin_own(schema::object_id sequence, std::int64_t value) {
        give_back(sequence);
        own_[sequence].push_back({value, false});
    }
    /// The same for ALTER SEQUENCE … RESTART. The leader keeps counting for other transactions until the commit.
    void restart(schema::sequence_descriptor const& sequence, std::int64_t value);
    /// Throws `serialization_failure` if others have taken values since the restart that the sequence would return again.
    void check_restart(schema::object_id sequence);
    /// Undoes the last `begin_own` of the sequence.
    void forget_own(schema::object_id sequence);
    sequence_state const& own(schema::object_id sequence) const { return own_.at(sequence).back(); }

    std::int64_t next(schema::sequence_descriptor const& sequence);
    void set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called);
    sequence_state now(schema::sequence_descriptor const& sequence);

    /// Must be called when a statement or the transaction ends, because others may then use or set the sequences.
    /// Where it fails, the sequence has a gap.
    void give_back_all() noexcept;

private:
    static constexpr std::int64_t taken_singly = 16, largest_number_block = 4096;
    static constexpr std::uint64_t largest_row_block = 65536;

    struct row_block {
        std::uint64_t next = 0, end = 0, size = 0;
    };
    struct restart_record {
        schema::sequence_descriptor sequence;
        sequence_state before;   // This was the leader's state at the restart.
        std::int64_t first = 0;  // The transaction has restarted the sequence at no earlier value.

        bool precedes(std::int64_t a, std::int64_t b) const { return sequence.increment > 0 ? a < b : a > b; }
        void extend_to(std::int64_t value) {
            if (precedes(value, first)) first = value;
        }
    };
    struct sequence_use {
        number_block block;  // what is left of it
        std::int64_t taken = 0;

        /// False after ALTER SEQUENCE has made the block wrong.
        bool is_for(schema::sequence_descriptor const& sequence) const {
            return block.step == sequence.increment && block.first >= sequence.minimum &&
                   block.first <= sequence.maximum;
        }
    };

    sequence_blocks* node_blocks() const;

    void give_back(schema::object_id sequence);

    mvcc::leader_link& link_;
    std::map<schema::object_id, row_block> rows_;
    std::map<schema::object_id, sequence_use> sequences_;
    std::map<schema::object_id, std::vector<sequence_state>> own_;  // One state for each `begin_own`.
    std::map<schema::object_id, restart_record> restarts_;
};

/// The sequences as one transaction uses them: this node's counters, or the leader's. Functions as of `sequence_states`.
class sequence_access {
public:
    sequence_access(sequence_states& local, sql_transaction& transaction)
        : local_(local), transaction_(transaction), remote_(remote_counters::of(transaction)) {
        transaction.require_own_epoch();
    }

    void create(schema::sequence_descriptor const& sequence) const {
        remote_ ? remote_->begin_own(sequence.id, sequence.start) : local_.create(sequence);
    }
    void restart(schema::sequence_descriptor const& sequence, std::int64_t value) const {
        transaction_.lock(table_lock_key(sequence.id));
        remote_ ? remote_->restart(sequence, value) : local_.restart(sequence, value, transaction_);
    }
    void make_durable(schema::object_id id) const {
        if (remote_) remote_->check_restart(id);
        remote_ ? sequence_states::begin_with(transaction_, id, remote_->own(id))
                : local_.make_durable(transaction_, id);
    }
    std::int64_t next(schema::sequence_descriptor const& sequence) const {
        return remote_ ? remote_->next(sequence) : local_.next(sequence, &transaction_);
    }
    void set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called) const {
        remote_ ? remote_->set(sequence, value, is_called) : local_.set(sequence, value, is_called, &transaction_);
    }
    sequence_state now(schema::sequence_descriptor const& sequence) const {
        return remote_ ? remote_->now(sequence) : local_.now(sequence);
    }

private:
    sequence_states& local_;
    sql_transaction& transaction_;
    remote_counters* remote_;
};

}  // namespace phantomdb::exec
