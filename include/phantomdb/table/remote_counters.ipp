/// @file Defines how `remote_counters` asks the leader for numbers.
#pragma once

#include <phantomdb/table/remote_counters.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/sequence_blocks.hpp>

namespace phantomdb::exec {

std::uint64_t remote_counters::next_row_number(sql_transaction const& transaction, schema::object_id table) {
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

void remote_counters::restart(schema::sequence_descriptor const& sequence, std::int64_t value) {
    if (!own_.contains(sequence.id))
        restarts_.insert_or_assign(sequence.id, restart_record{sequence, now(sequence), value});
    else if (auto const earlier = restarts_.find(sequence.id); earlier != restarts_.end())
        earlier->second.extend_to(value);
    begin_own(sequence.id, value);
}

void remote_counters::check_restart(schema::object_id sequence) {
    auto const entry = restarts_.find(sequence);
    if (entry == restarts_.end()) return;
    restart_record record = std::move(entry->second);
    restarts_.erase(entry);
    record.extend_to(own(sequence).last_value);
    auto const state = codec::unpack<sequence_state>(ask_leader(link_, read_sequence{{record.sequence}}));
    bool const is_used = state.is_called && (!record.before.is_called || state.last_value != record.before.last_value);
    if (!is_used || record.precedes(state.last_value, record.first)) return;
    throw error(errc::serialization_failure,
                "sequence \"" + record.sequence.name + "\" was used by another transaction during its restart")
        .with_hint("Run the transaction again.");
}

void remote_counters::forget_own(schema::object_id sequence) {
    auto& states = own_.at(sequence);
    states.pop_back();
    if (!states.empty()) return;
    own_.erase(sequence);
    restarts_.erase(sequence);
}

std::int64_t remote_counters::next(schema::sequence_descriptor const& sequence) {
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

void remote_counters::set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called) {
    sequence_states::require_within(sequence, value);
    if (auto const own = own_.find(sequence.id); own != own_.end())
        return void(own->second.back() = {value, is_called});
    give_back(sequence.id);
    link_.open();  // or the next leader might be asked again, and set the sequence back
    ask_leader(link_, set_sequence{{sequence}, value, is_called});
}

sequence_state remote_counters::now(schema::sequence_descriptor const& sequence) {
    if (auto const own = own_.find(sequence.id); own != own_.end()) return own->second.back();
    give_back(sequence.id);
    return codec::unpack<sequence_state>(ask_leader(link_, read_sequence{{sequence}}));
}

void remote_counters::give_back_all() noexcept {
    try {
        for (auto const& entry : sequences_) give_back(entry.first);
    } catch (...) {
    }
    sequences_.clear();
}

sequence_blocks* remote_counters::node_blocks() const { return static_cast<sequence_blocks*>(link_.node_attachment); }

void remote_counters::give_back(schema::object_id sequence) {
    if (sequence_blocks* const blocks = node_blocks()) blocks->give_back(link_, sequence);
    auto const use = sequences_.find(sequence);
    if (use == sequences_.end() || use->second.block.count == 0) return;
    ask_leader(link_, return_numbers{sequence, std::exchange(use->second.block, {})});
}

}  // namespace phantomdb::exec
