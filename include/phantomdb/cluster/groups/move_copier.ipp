/// @file Copies pages and changed keys from the sources of a move to its targets.
#pragma once

#include <phantomdb/cluster/groups/move_copier.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

move_copier::move_copier(group_node& node, move_fence const& fence, move_limits const& limits, map_change const& change,
                         group_map const& after, std::uint64_t& copied_bytes)
    : node_(node),
      fence_(fence),
      limits_(limits),
      change_(change),
      after_(after),
      copied_bytes_(copied_bytes),
      objects_(change.objects()) {
    for (key_transfer const& transfer : change.transfers(after)) {
        sources_[transfer.source].transfers.push_back(transfer);
        sources_[transfer.source].uncopied.push_back(transfer);
        for (group_id const target : transfer.targets)
            objects_by_target_[target].insert(storage::object_of(transfer.from) & ~codec::chunk_object_bit);
    }
}

std::map<group_id, std::vector<key_range>> move_copier::ranges_by_group() const {
    std::map<group_id, std::set<key_range>> distinct;
    for (auto const& [source, state] : sources_) {
        for (key_transfer const& transfer : state.transfers) {
            distinct[source].emplace(transfer.from, transfer.to);
            for (group_id const target : transfer.targets) distinct[target].emplace(transfer.from, transfer.to);
        }
    }
    std::map<group_id, std::vector<key_range>> all;
    for (auto const& [group, ranges] : distinct) all[group].assign(ranges.begin(), ranges.end());
    return all;
}

std::set<group_id> move_copier::sources() const {
    std::set<group_id> all;
    for (auto const& [source, state] : sources_) all.insert(source);
    return all;
}

void move_copier::require_current(group_map const& map) const {
    if (&map != change_.base.get() && !change_.fits(map)) throw move_conflict("The shards have changed meanwhile.");
    for (std::uint32_t const object : objects_) {
        if (node_.root().history().change_since(object, change_.position) == table_change::redefined)
            throw move_conflict("The definition of a table has changed meanwhile.");
    }
}

// ---- beginning and ending ----

void move_copier::copy_engine_records(group_id target) const {
    fence_.write(target, [&](group_map const& map, storage::write_batch& batch) {
        require_current(map);
        storage::database_snapshot const root = node_.root().shard().stored();
        for (std::uint32_t const object : objects_by_target_.at(target)) {
            // A group that owns keys has the records, and a record that names another engine would erase the keys.
            if (map.groups_in(storage::object_prefix(object), storage::object_end(object)).contains(target)) continue;
            std::string const first = codec::engine_record_key(object), end = codec::prefix_end(first);
            if (!root.get(first)) batch.erase(first);
            auto cursor = root.cursor(first, end);
            for (cursor.seek(first); cursor.valid() && cursor.key() < end; cursor.next()) {
                if (cursor.key() != first || cursor.value().size() == 1) {
                    batch.put(cursor.key(), cursor.value());
                    continue;
                }
                storage::route route = storage::decode_route(object, cursor.value());
                route.moving_to.reset();
                batch.put(first, storage::encode_route(route));
            }
        }
    });
}

void move_copier::begin() {
    for (auto const& [target, objects] : objects_by_target_) {
        if (target != root_group) copy_engine_records(target);
    }
    for (auto& [source, state] : sources_) {
        move_request request{move_request_kind::watch};
        for (key_transfer const& transfer : state.transfers) request.ranges.emplace_back(transfer.from, transfer.to);
        state.watch = ask_leader<std::uint64_t>(node_, source, request);
    }
}

void move_copier::end() {
    for (auto& [source, state] : sources_) {
        if (state.watch != 0)
            ask_leader<bool>(node_, source, {move_request_kind::unwatch, std::exchange(state.watch, 0)});
    }
}

// ---- copying ----

std::optional<group_id> move_copier::target_of(group_id source, std::string_view key) const {
    group_id const target = after_.group_of(key);
    return target != source && change_.base->group_of(key) == source ? std::optional(target) : std::nullopt;
}

void move_copier::write(batches const& by_target) {
    for (auto const& entry : by_target) {
        fence_.write(entry.first, [&](group_map const& map, storage::write_batch& batch) {
            require_current(map);
            batch = storage::write_batch::from_bytes(batch.bytes() + entry.second.bytes());
        });
        copied_bytes_ += entry.second.bytes().size();
    }
}

void move_copier::erase_copies(key_transfer const& transfer) const {
    // A staged commit reports its ranges in every group, so a target may own the whole range.
    bool const has_one_owner = change_.base->groups_in(transfer.from, transfer.to) == std::set{transfer.source};
    for (group_id const target : transfer.targets) {
        key_range const range(transfer.from, transfer.to);
        if (!has_one_owner) {
            fence_.erase_keys(target, range, [&](group_map const& map, std::string_view key) {
                return target_of(transfer.source, key) == target && map.group_of(key) != target;
            });
        } else if (!fence_.read_page(target, range, 1)->rows.empty()) {
            fence_.write(target, [&](group_map const& map, storage::write_batch& batch) {
                require_current(map);
                batch.erase_span(transfer.from, transfer.to);
            });
        }
    }
}

void move_copier::take_changes(group_id source, source_state& state, move_request_kind kind) {
    auto changes = ask_leader<std::optional<watched_changes>>(node_, source, {kind, state.watch, state.round + 1});
    ++state.round;  // After a failure, the next call asks for the same round, whose reply may have been lost.
    if (!changes) throw move_conflict("Raft group " + std::to_string(source) + " has changed its leader meanwhile.");
    for (key_range& range : changes->ranges) {
        auto const whole = std::ranges::upper_bound(state.transfers, range.first, {}, &key_transfer::to);
        if (whole == state.transfers.end()) throw unreadable_answer();
        state.uncopied.push_back({std::move(range.first), std::move(range.second), source, whole->targets});
    }
    std::erase_if(changes->keys, [&](std::string const& key) {
        return !target_of(source, key) || std::ranges::any_of(state.uncopied, [&](key_transfer const& later) {
            return key >= later.from && key < later.to;
        });
    });
    state.changed_keys.merge(changes->keys);
}

void move_copier::copy_changed_keys(group_id source, source_state& state) {
    while (!state.changed_keys.empty()) {
        read_request request;
        auto end = state.changed_keys.begin();
        for (; end != state.changed_keys.end() && request.keys.size() < limits_.page_keys; ++end)
            request.keys.push_back(*end);
        read_result const result = fence_.read(source, request);
        batches by_target;
        for (std::size_t i = 0, bytes = 0; i < request.keys.size(); ++i) {
            storage::write_batch& batch = by_target[after_.group_of(request.keys[i])];
            result.rows[i].is_present ? batch.put(request.keys[i], result.rows[i].value) : batch.erase(request.keys[i]);
            bytes += result.rows[i].value.size();
            if (bytes < limits_.page_bytes) continue;
            write(std::exchange(by_target, {}));
            bytes = 0;
        }
        write(by_target);
        state.changed_keys.erase(state.changed_keys.begin(), end);
    }
}

void move_copier::copy_first_range(group_id source, source_state& state) {
    constexpr int pages_between_changes = 4;
    key_transfer& rest = state.uncopied.front();  // Appending to a deque leaves this in place.
    erase_copies(rest);
    for (int pages = 1; rest.from != rest.to; ++pages) {
        auto const page = fence_.read_page(source, {rest.from, rest.to}, limits_.page_bytes);
        batches by_target;
        for (storage::slice const& row : page->rows) {
            if (auto const target = target_of(source, row.key)) by_target[*target].put(row.key, row.value);
        }
        write(by_target);
        rest.from = page->to;
        if (pages % pages_between_changes != 0) continue;
        for (auto& [other, its_state] : sources_) {
            take_changes(other, its_state, move_request_kind::changes);
            copy_changed_keys(other, its_state);
        }
    }
    state.uncopied.pop_front();
}

void move_copier::catch_up() {
    constexpr int most_rounds = 6;
    for (int round = 1; round <= most_rounds; ++round) {
        bool is_close = true;
        for (auto& [source, state] : sources_) {
            take_changes(source, state, move_request_kind::changes);
            is_close = is_close && state.uncopied.empty() && state.changed_keys.size() <= limits_.page_keys;
            copy_changed_keys(source, state);
            for (std::size_t count = state.uncopied.size(); count > 0; --count) copy_first_range(source, state);
        }
        if (is_close) return;
    }
}

bool move_copier::finish() {
    constexpr std::size_t most_pages = 64;
    for (auto& [source, state] : sources_) {
        take_changes(source, state, move_request_kind::last_changes);
        if (!state.uncopied.empty() || state.changed_keys.size() > most_pages * limits_.page_keys) return false;
    }
    for (auto& [source, state] : sources_) copy_changed_keys(source, state);
    return true;
}

}  // namespace phantomdb::cluster
