#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/exec/typed/overflow.hpp>
#include <phantomdb/storage/spill/record_index.hpp>
#include <phantomdb/storage/write_tree.hpp>

namespace phantomdb::exec {

void append_group_key(std::string& key, type_id type, nullable_datum const& cell) {
    if (!is_array(type) && !is_packed(type) && type != type_id::jsonb) {
        if (physical_of(type) == physical::integer) type = type_id::int8;
        if (physical_of(type) == physical::floating) type = type_id::float8;
        if (physical_of(type) == physical::text) type = type_id::bytea;
    }
    codec::append_key(key, type, cell, {});
}

struct overflow::state {
    explicit state(storage::spill_account& owner)
        : account(owner), grant(&owner), sorted(std::make_unique<storage::record_sorter>(&owner)) {}

    /// Returns the tree's key under which to add `key`, or an empty one if it is there. The tree limits key lengths.
    std::string free_slot() const {
        for (std::uint64_t hash = std::hash<std::string>()(key);; ++hash) {
            std::string slot = std::string(4, '\0') + key.substr(0, 16);
            codec::append_fixed(slot, hash);
            auto const stored = keys->get(slot);
            if (!stored) return slot;
            if (stored->value == key) return {};
        }
    }

    storage::spill_account& account;
    storage::memory_grant grant;
    std::string key, row;
    std::unique_ptr<storage::record_pages> list;
    std::unique_ptr<storage::write_tree> keys;
    std::unique_ptr<storage::record_sorter> sorted;  // `index` replaces it.
    std::unique_ptr<storage::record_index> index;
    std::uint64_t sorted_bytes = 0, batch_bytes = 0;
    storage::slice record;
    bool starts_batch = false;  // `record` has been read, but not returned.
};

bool overflow::grow(storage::spill_account* account, std::size_t bytes) {
    if (is_active()) return false;
    if (account != nullptr && state_ == nullptr) state_ = new state(*account);
    std::size_t const wanted = account != nullptr ? bytes + bytes / 8 : SIZE_MAX;
    allowed_bytes_ = account == nullptr || state_->grant.covers(wanted) ? wanted : 0;
    return !is_active();
}

void overflow::destroy(state* old) noexcept { delete old; }

std::string& overflow::new_key() const { return state_->key.erase(); }

std::string& overflow::new_row() { return state_->row.erase(); }

void overflow::append_row() {
    if (state_->list == nullptr)
        state_->list =
            std::make_unique<storage::record_pages>(std::make_shared<storage::spill_file>(state_->account), 4);
    state_->list->append({{}, state_->row});
}

std::string_view overflow::row_at(std::size_t number) { return state_->list->at(number).value; }

bool overflow::insert_key() {
    if (state_->keys == nullptr) state_->keys = std::make_unique<storage::write_tree>();
    std::string const slot = state_->free_slot();
    if (slot.empty()) return false;
    state_->keys->put(slot, state_->key, 1);
    if (state_->keys->has_grown()) state_->keys->keep_within_budget(&state_->account);
    return true;
}

bool overflow::has_key() const { return state_->keys != nullptr && state_->free_slot().empty(); }

void overflow::add_keyed_row() {
    state_->sorted->add(state_->key, state_->row);
    state_->sorted_bytes += state_->key.size() + state_->row.size();
}

std::string_view overflow::next_in_batch() {
    constexpr std::uint64_t full_batch_bytes = std::uint64_t{256} << 10;
    if (!std::exchange(state_->starts_batch, false) && !state_->sorted->next(state_->record)) return {};
    if (state_->batch_bytes >= full_batch_bytes && state_->record.key != state_->key) {
        state_->batch_bytes = 0;
        state_->starts_batch = true;
        return {};
    }
    state_->batch_bytes += state_->record.value.size() + 64;
    if (state_->batch_bytes >= full_batch_bytes) state_->key = state_->record.key;
    return state_->record.value;
}

void overflow::seek_key() {
    if (state_->index == nullptr)
        state_->index = std::make_unique<storage::record_index>(*state_->sorted, state_->sorted_bytes, state_->account);
    state_->sorted.reset();
    state_->index->seek(state_->key);
}

std::string_view overflow::next_of_key() {
    check_cancelled();
    return state_->index->next(state_->record) ? state_->record.value : std::string_view();
}

}  // namespace phantomdb::exec
