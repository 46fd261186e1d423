/// @file Defines `row_history`, which follows a row through recent commits: it tells an update from a delete and an insert under the
/// same key, and finds a row whose key has changed.
///
/// The store knows only keys, so the history is kept in memory from two things in each batch: the keys that it erases, and the
/// notices that the writer adds when it changes a row's key or puts a new row under a key that it has erased.
///
///     7 · 'm' · u64 order · u16 length · old key · new key        the old key is empty for a new row
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/tree_node.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <mutex>
#include <new>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// The shard owns it, and its applier records each batch before that becomes visible. Thread-safe.
class row_history {
public:
    /// The oldest commits are forgotten when the history needs more memory than this.
    static constexpr std::size_t most_bytes = std::size_t{2} << 20;

    enum class outcome : std::uint8_t { exists, deleted, unknown };

    /// Returns the notice for a row that arrives at key `to`. `order` must grow within a transaction. If the keys are too long for
    /// a notice, it has none and makes the whole commit unknown.
    static std::string move_notice(std::uint64_t order, std::string_view from, std::string_view to) {
        if (header_bytes + from.size() + to.size() > storage::max_key_bytes) from = to = {};
        std::string notice = notice_prefix(notice_kind::row_move);
        for (int shift = 56; shift >= 0; shift -= 8) notice += static_cast<char>(order >> shift);
        notice += static_cast<char>(from.size() >> 8);
        notice += static_cast<char>(from.size());
        return notice.append(from).append(to);
    }

    /// Returns the notice for a commit that erases all rows of a table at once. `follow` then reports `table_prefix`,
    /// which is the key of no row, as deleted.
    static std::string truncation_notice(std::string_view table_prefix) { return move_notice(0, {}, table_prefix); }

    /// Records the batch at `lsn`, which is above all that were recorded before.
    void record(storage::write_batch const& batch, storage::lsn_type lsn) noexcept {
        try {
            std::string keys;
            bool fits = true;
            auto const add = [&](std::string_view key) {
                if (key.starts_with(notice_space) && !is_move(key)) return;
                fits = fits && key != std::string_view() && keys.size() + key.size() < most_bytes / 2 &&
                       !(is_move(key) && key.size() <= header_bytes);
                if (!fits) return;
                auto const length = static_cast<std::uint32_t>(key.size());
                keys.append(reinterpret_cast<char const*>(&length), sizeof length).append(key);
            };
            auto const ignore = [](std::string_view, std::string_view) {};
            batch.for_each(ignore, add, ignore);
            if (!fits) return forget_up_to(lsn);
            if (keys.empty()) return;
            std::lock_guard const hold(mutex_);
            bytes_ += commits_.emplace_hint(commits_.end(), lsn, std::move(keys))->second.bytes();
            while (bytes_ > most_bytes) forget_oldest();
        } catch (std::bad_alloc const&) {
            forget_up_to(lsn);
        }
    }

    /// Makes the commits up to `lsn` unknown.
    void forget_up_to(storage::lsn_type lsn) noexcept {
        std::lock_guard const hold(mutex_);
        commits_.clear();
        bytes_ = 0;
        known_after_ = lsn;
    }

    /// Follows the row that had `key` at `from` through the commits up to `to`. If it still exists, `key` is its key at `to`.
    outcome follow(std::string& key, storage::lsn_type from, storage::lsn_type to) {
        std::lock_guard const hold(mutex_);
        if (from < known_after_) return outcome::unknown;
        for (auto commit = commits_.upper_bound(from); commit != commits_.end() && commit->first <= to; ++commit) {
            if (!commit->second.follow(key)) return outcome::deleted;
        }
        return outcome::exists;
    }

private:
    static constexpr std::string_view notice_space{"\0\0\0\7", 4};
    static constexpr std::size_t header_bytes = notice_space.size() + 1 + 8 + 2;
    static_assert(notice_space.back() == notices_id);

    static bool is_move(std::string_view key) {
        return key.size() > notice_space.size() && key.starts_with(notice_space) &&
               key[notice_space.size()] == static_cast<char>(notice_kind::row_move);
    }

    /// What one commit has erased. Most are never searched, so the index is built by the first search.
    class erasures {
    public:
        explicit erasures(std::string keys) : keys_(std::move(keys)) {}
        erasures(erasures const&) = delete;
        erasures& operator=(erasures const&) = delete;

        std::size_t bytes() const { return keys_.size() + 160; }

        /// Changes `key` to the row's key after this commit. Returns false if the commit has deleted the row.
        bool follow(std::string& key) {
            if (events_.empty()) build_index();
            for (std::string_view after;;) {
                auto const next = std::upper_bound(
                    events_.begin(), events_.end(), event{key, after, {}},
                    [](event const& a, event const& b) { return std::tie(a.key, a.order) < std::tie(b.key, b.order); });
                if (next == events_.end() || next->key != key) return true;
                if (next->successor.empty()) return false;
                key = next->successor;
                after = next->order;
            }
        }

    private:
        /// The row under `key` moves to `successor`. Without one, it is gone: another row has taken its key, or the key is erased.
        struct event {
            std::string_view key, order, successor;
        };

        void build_index() {
            constexpr std::string_view last_order = "\xff";
            std::vector<event> events;
            for (std::string_view rest = keys_; !rest.empty();) {
                std::uint32_t length = 0;
                std::memcpy(&length, rest.data(), sizeof length);
                std::string_view const key = rest.substr(sizeof length, length);
                rest.remove_prefix(sizeof length + length);
                if (!is_move(key)) {
                    events.push_back({key, last_order, {}});
                    continue;
                }
                std::string_view const order = key.substr(notice_space.size() + 1, 8), both = key.substr(header_bytes);
                std::string_view const from =
                    both.substr(0, codec::to_big(codec::load_fixed<std::uint16_t>(key.data() + header_bytes - 2)));
                events.push_back({both.substr(from.size()), order, {}});
                if (!from.empty()) events.push_back({from, order, both.substr(from.size())});
            }
            std::sort(events.begin(), events.end(), [](event const& a, event const& b) {
                return std::tie(a.key, a.order) < std::tie(b.key, b.order);
            });
            events_ = std::move(events);
        }

        std::string const keys_;  // each after its length
        std::vector<event> events_;
    };

    void forget_oldest() {
        known_after_ = commits_.begin()->first;
        bytes_ -= commits_.begin()->second.bytes();
        commits_.erase(commits_.begin());
    }

    std::mutex mutex_;
    std::map<storage::lsn_type, erasures> commits_;
    std::size_t bytes_ = 0;
    storage::lsn_type known_after_ = 0;
};

}  // namespace phantomdb::mvcc
