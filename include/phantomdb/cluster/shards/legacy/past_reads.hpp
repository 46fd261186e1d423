/// @file Defines how a holder reads keys and pages from a `past_moment`.
#pragma once

#include <phantomdb/cluster/shards/legacy/messages.hpp>
#include <phantomdb/cluster/shards/legacy/past.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/mvcc/read_view.hpp>
#include <phantomdb/storage/file_reads.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

struct later_change {
    std::string_view key;
    std::optional<std::string_view> value;  ///< nothing: erased
    storage::lsn_type lsn = 0;
    std::size_t order = 0;
};

/// The last change of each key of [from, to), by rising keys. Borrowed from `commits`.
inline std::vector<later_change> last_changes(std::span<mvcc::queued_commit const> commits, std::string_view from,
                                              std::string_view to) {
    std::vector<later_change> changes;
    for (mvcc::queued_commit const& commit : commits) {
        auto const note = [&](std::string_view key, std::optional<std::string_view> value = {}) {
            if (key >= from && (to.empty() || key < to)) changes.push_back({key, value, commit.lsn, changes.size()});
        };
        commit.batch->for_each(note, note, [](std::string_view, std::string_view) { PHANTOMDB_ASSERT(false); });
    }
    std::ranges::sort(changes, {}, [](later_change const& one) { return std::pair(one.key, ~one.order); });
    changes.erase(std::ranges::unique(changes, {}, &later_change::key).begin(), changes.end());
    return changes;
}

/// `changes`: those of the key's object, at least.
template <class Snapshot>
found_key read_key(past_moment<Snapshot> const& moment, std::span<later_change const> changes, std::string const& key) {
    found_key found;
    auto change = std::ranges::lower_bound(changes, key, {}, &later_change::key);
    if (change != changes.end() && change->key == key) {
        if (change->value) return {true, std::string(*change->value), change->lsn, {}, {}};
        return {false, {}, 0, key, key + '\0'};
    }
    if (auto const stored = moment.base.get(key)) return {true, std::string(stored->value), stored->lsn, {}, {}};

    map_span const& span = moment.map->span_of(key);
    found.gap_from = std::max(span.from, storage::object_prefix(storage::object_of(key)));
    found.gap_to = nearer_end(span.to, storage::object_end(storage::object_of(key)));
    auto const stop_above = [&](std::string_view lower) {
        found.gap_from = std::max(found.gap_from, std::string(lower) + '\0');
    };
    auto const stop_below = [&](std::string_view upper) {
        found.gap_to = std::string(nearer_end(found.gap_to, upper));
    };
    if (change != changes.begin()) stop_above(change[-1].key);
    if (change != changes.end()) stop_below(change->key);
    auto cursor = moment.base.cursor();
    if (cursor.seek_before(key), cursor.valid()) stop_above(cursor.key());
    if (cursor.seek(key), cursor.valid()) stop_below(cursor.key());
    return found;
}

/// `keys` rise, and there is at least one.
template <class Snapshot>
std::vector<found_key> read_keys(past_moment<Snapshot> const& moment, std::span<std::string const> keys,
                                 std::uint64_t most_bytes) {
    auto const changes = last_changes(moment.later, storage::object_prefix(storage::object_of(keys.front())),
                                      storage::object_end(storage::object_of(keys.back())));
    std::vector<found_key> found;
    for (std::uint64_t bytes = 0; std::string const& key : keys) {
        found_key one = read_key(moment, changes, key);
        if (most_bytes != 0 && (bytes += one.value.size()) > most_bytes) break;
        found.push_back(std::move(one));
    }
    return found;
}

/// As `read_keys`, where that takes no time worth a thread: all are in memory, and their values have at most `most_bytes` together. A key
/// that is not there gives nothing as well: its neighbours may lie behind any number of erased keys.
template <class Snapshot>
std::optional<std::vector<found_key>> read_keys_at_once(past_moment<Snapshot> const& moment,
                                                        std::span<std::string const> keys, std::size_t most_bytes) {
    auto const changes = last_changes(moment.later, keys.front(), keys.back() + '\0');
    std::vector<found_key> found;
    auto const add = [&](std::string_view value, storage::lsn_type lsn) {
        if (value.size() > most_bytes) return false;
        most_bytes -= value.size();
        found.push_back({true, std::string(value), lsn, {}, {}});
        return true;
    };
    storage::memory_only const no_disk;
    try {
        for (std::string const& key : keys) {
            auto const change = std::ranges::lower_bound(changes, key, {}, &later_change::key);
            if (change != changes.end() && change->key == key) {
                if (!change->value || !add(*change->value, change->lsn)) return std::nullopt;
            } else if (auto const stored = moment.base.get(key); !stored || !add(stored->value, stored->lsn)) {
                return std::nullopt;
            }
        }
    } catch (storage::not_in_memory const&) {
        return std::nullopt;
    }
    return found;
}

/// `changes`: those of [from, to), in the order of reading. The page ends with the row that reaches `most_bytes`.
template <class Snapshot>
row_page read_page(Snapshot const& base, std::span<later_change const> changes, std::string_view from,
                   std::string_view to, bool is_backward, std::uint64_t most_bytes) {
    auto cursor = base.cursor();
    is_backward ? cursor.seek_before(to) : cursor.seek(from);

    row_page page;
    auto const add = [&](std::string_view key, std::string_view value, storage::lsn_type lsn) {
        codec::append_bytes(page.rows, key);
        codec::append_bytes(page.rows, value);
        codec::append_varint(page.rows, lsn);
    };
    for (auto change = changes.begin();;) {
        std::string_view const key = cursor.valid() ? cursor.key() : std::string_view();
        bool const is_stored = cursor.valid() && key >= from && (to.empty() || key < to);
        page.is_last = !is_stored && change == changes.end();
        if (page.is_last || (!page.rows.empty() && page.rows.size() >= most_bytes)) return page;
        if (change != changes.end() && (!is_stored || (is_backward ? change->key >= key : change->key <= key))) {
            if (change->value) add(change->key, *change->value, change->lsn);
            if (change++->key != key || !is_stored) continue;
        } else {
            add(key, cursor.value(), cursor.lsn());
        }
        is_backward ? cursor.prev() : cursor.next();
    }
}

template <class Snapshot>
row_page read_page(past_moment<Snapshot> const& moment, shard_request const& wanted) {
    auto changes = last_changes(moment.later, wanted.from, wanted.to);
    if (wanted.is_backward) std::ranges::reverse(changes);
    return read_page(moment.base, changes, wanted.from, wanted.to, wanted.is_backward, wanted.most_bytes);
}

/// `wanted` has at least one range.
template <class Snapshot>
std::vector<row_page> read_first_pages(past_moment<Snapshot> const& moment, shard_request const& wanted) {
    std::uint64_t const share = wanted.most_bytes / wanted.keys.size();  // half of a range's, as a page may exceed it
    auto const changes = last_changes(moment.later, wanted.keys.front(), {});
    auto const first_from = [&](std::string_view key) {
        return std::ranges::lower_bound(changes, key, {}, &later_change::key);
    };
    std::vector<row_page> pages;
    for (std::size_t i = 0, bytes = 0; i + 1 < wanted.keys.size(); i += 2) {
        std::string_view const from = wanted.keys[i], to = wanted.keys[i + 1];
        auto const first = first_from(from), last = to.empty() ? changes.end() : std::max(first, first_from(to));
        row_page page = read_page(moment.base, {first, last}, from, to, false, share);
        if ((bytes += page.rows.size()) > wanted.most_bytes) break;
        pages.push_back(std::move(page));
    }
    return pages;
}

/// The moment as queries read it.
template <class Store>
mvcc::read_view<Store> view_of(past_moment<typename Store::snapshot_type> const& moment) {
    if (moment.later.empty()) return {moment.base, {}, nullptr};
    auto const writes = std::make_shared<mvcc::write_set>();
    for (later_change const& change : last_changes(moment.later, {}, {}))
        writes->tree.put(change.key, change.value.value_or(""), change.value ? mvcc::written_mark : mvcc::erased_mark);
    return {moment.base, mvcc::own_writes(writes), nullptr};
}

}  // namespace phantomdb::cluster
