/// @file Defines `remote_counters`: numbers of sequences and of rows for a transaction whose node does not lead.
///
/// The leader counts for all nodes, so numbers rise in the order in which they are asked for, as on one machine. A transaction that
/// takes many gets them in growing blocks, and returns what is left of a sequence's block when the client's statement ends.
#pragma once

#include <phantomdb/table/leader_questions.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/sequence_blocks.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

namespace phantomdb::exec {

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

    std::uint64_t next_row_number(sql_transaction const& transaction, schema::object_id table) {
        row_block& block = rows_[table];
        if (block.next == block.end) {
            // The transaction may have written rows with numbers of their own, as the copy of a table does.
            std::uint64_t const least = block.size == 0 ? row_numbers::after_last(transaction, table) : 0;
            block.size = std::min(2 * block.size + 2, largest_row_block);
            block.next = codec::unpack<std::uint64_t>(ask_leader(link_, take_row_numbers{table, block.size, least}));
            block.end = block.next + block.size;
        }
        return block.next++;
    }

    /// A sequence that the transaction makes or restarts is counted here, and nobody else sees that before the commit.
    void begin_own(schema::object_id sequence, std::int64_t value) {
        give_back(sequence);
        own_[sequence].push_back({value, false});
    }
    /// The same for ALTER SEQUENCE … RESTART. The leader keeps counting for other transactions until the commit.
    void restart(schema::sequence_descriptor const& sequence, std::int64_t value) {
        if (!own_.contains(sequence.id))
            restarts_.insert_or_assign(sequence.id, restart_record{sequence, now(sequence), value});
        else if (auto const earlier = restarts_.find(sequence.id); earlier != restarts_.end())
            earlier->second.extend_to(value);
        begin_own(sequence.id, value);
    }
    /// Throws `serialization_failure` if others have taken values since the restart that the sequence would return again.
    void check_restart(schema::object_id sequence) {
        auto const entry = restarts_.find(sequence);
        if (entry == restarts_.end()) return;
        restart_record record = std::move(entry->second);
        restarts_.erase(entry);
        record.extend_to(own(sequence).last_value);
        auto const state = codec::unpack<sequence_state>(ask_leader(link_, read_sequence{{record.sequence}}));
        bool const is_used =
            state.is_called && (!record.before.is_called || state.last_value != record.before.last_value);
        if (!is_used || record.precedes(state.last_value, record.first)) return;
        throw error(errc::serialization_failure,
                    "sequence \"" + record.sequence.name + "\" was used by another transaction during its restart")
            .with_hint("Run the transaction again.");
    }
    /// Undoes the last `begin_own` of the sequence.
    void forget_own(schema::object_id sequence) {
        auto& states = own_.at(sequence);
        states.pop_back();
        if (!states.empty()) return;
        own_.erase(sequence);
        restarts_.erase(sequence);
    }
    sequence_state const& own(schema::object_id sequence) const { return own_.at(sequence).back(); }

    std::int64_t next(schema::sequence_descriptor const& sequence) {
        if (auto const own = own_.find(sequence.id); own != own_.end())
            return (own->second.back() = sequence_states::after(sequence, own->second.back())).last_value;
        if (sequence_blocks* const blocks = node_blocks()) return blocks->next(link_, sequence);
        sequence_use& use = sequences_[sequence.id];
        if (!use.is_for(sequence)) give_back(sequence.id);
        if (use.block.count == 0) {
            std::int64_t const most = use.taken < taken_singly ? 1 : std::min(use.taken, largest_number_block);
            use.block = codec::unpack<number_block>(ask_leader(link_, take_numbers{{sequence}, most}));
        }
        ++use.taken;
        std::int64_t const number = use.block.first;
        if (--use.block.count > 0) use.block.first += use.block.step;
        return number;
    }
    void set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called) {
        sequence_states::require_within(sequence, value);
        if (auto const own = own_.find(sequence.id); own != own_.end())
            return void(own->second.back() = {value, is_called});
        give_back(sequence.id);
        link_.open();  // or the next leader might be asked again, and set the sequence back
        ask_leader(link_, set_sequence{{sequence}, value, is_called});
    }
    sequence_state now(schema::sequence_descriptor const& sequence) {
        if (auto const own = own_.find(sequence.id); own != own_.end()) return own->second.back();
        give_back(sequence.id);
        return codec::unpack<sequence_state>(ask_leader(link_, read_sequence{{sequence}}));
    }

    /// Must be called when a statement or the transaction ends, because others may then use or set the sequences.
    /// Where it fails, the sequence has a gap.
    void give_back_all() noexcept {
        try {
            for (auto const& entry : sequences_) give_back(entry.first);
        } catch (...) {
        }
        sequences_.clear();
    }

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

    sequence_blocks* node_blocks() const { return static_cast<sequence_blocks*>(link_.node_attachment); }

    void give_back(schema::object_id sequence) {
        if (sequence_blocks* const blocks = node_blocks()) blocks->give_back(link_, sequence);
        auto const use = sequences_.find(sequence);
        if (use == sequences_.end() || use->second.block.count == 0) return;
        ask_leader(link_, return_numbers{sequence, std::exchange(use->second.block, {})});
    }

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
