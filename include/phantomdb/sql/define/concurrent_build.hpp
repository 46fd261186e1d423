/// @file Defines `concurrent_build`, by which CREATE INDEX and REINDEX let writers continue. Private to the library.
///
/// 1. The index is built from one snapshot, while a `key_watch` notes the rows that other transactions change.
/// 2. Each round of catching up takes a newer snapshot, and replaces the entries of those rows.
/// 3. When few rows are left, or their number stops falling, the build locks the table for the last round and the commit.
///
/// The index always matches one snapshot, so a duplicate is a real one. Writers never see an unfinished index, and a
/// failed build leaves no invalid index behind.
#pragma once

#include <phantomdb/cluster/groups/row_watch.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/mvcc/key_watch.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/replicated_instance.hpp>

#include <algorithm>
#include <chrono>
#include <list>
#include <optional>
#include <span>
#include <thread>

namespace phantomdb::sql::ddl {

/// The session's thread uses it, under READ COMMITTED and with the table's `concurrent_build_lock_key`.
class concurrent_build {
public:
    /// Refreshes the transaction's snapshot, from which the caller then builds the index.
    concurrent_build(session_context& session, schema::table_layout const& layout, std::size_t index,
                     index_build& build)
        : session_(session),
          build_(build),
          layout_(layout),
          index_(index),
          watch_(storage::object_prefix(layout.table->id), storage::object_end(layout.table->id)) {
        if (session.transaction()->groups() != nullptr) {
            advance(indexed_);
            return;
        }
        auto const paused = session.shared.shard->pause_applying();
        session.transaction()->refresh_snapshot();
        indexed_ = session.transaction()->view();
        session.shared.shard->key_watches().push_back(&watch_);
    }
    concurrent_build(concurrent_build const&) = delete;
    concurrent_build& operator=(concurrent_build const&) = delete;
    ~concurrent_build() {
        auto const paused = session_.shared.shard->pause_applying();
        std::erase(session_.shared.shard->key_watches(), &watch_);
    }

    /// Returns with the tables locked and the indexes complete. There must be at least one build.
    static void finish(std::list<concurrent_build>& builds) {
        constexpr std::size_t most_rounds = 16, few_rows = 200;
        auto const catch_up_all = [&] {
            std::size_t most = 0;
            for (concurrent_build& one : builds) most = std::max(most, one.catch_up());
            return most;
        };
        for (auto const start = clock::now();;) {
            for (std::size_t round = 0, previous = SIZE_MAX; round < most_rounds; ++round) {
                std::size_t const rows = catch_up_all();
                if (rows <= few_rows || rows >= std::exchange(previous, rows)) break;
            }
            if (builds.front().try_lock(builds, std::chrono::duration_cast<milliseconds>(clock::now() - start))) break;
        }
        for (concurrent_build& one : builds) one.session_.lock_for_definition(one.layout_.table->id);
        catch_up_all();
        for (concurrent_build& one : builds) one.build_.finish();
    }

private:
    using clock = std::chrono::steady_clock;
    using milliseconds = std::chrono::milliseconds;

    /// New writers queue behind the request, so it waits only briefly for open transactions, and then lets them pass.
    bool try_lock(std::list<concurrent_build> const& builds, milliseconds elapsed) {
        milliseconds const limit(session_.settings.active().lock_timeout_ms),
            patience = milliseconds(100) + elapsed / 100;
        exec::sql_transaction& transaction = *session_.transaction();
        std::size_t const held = transaction.locks();
        transaction.set_lock_timeout(patience);
        try {
            for (concurrent_build const& one : builds) transaction.lock(exec::table_lock_key(one.layout_.table->id));
            transaction.set_lock_timeout(limit);
            return true;
        } catch (error const& failure) {
            transaction.set_lock_timeout(limit);
            waited_ += 5 * patience;
            if (failure.code != errc::lock_not_available || (limit.count() > 0 && waited_ > limit)) throw;
        }
        transaction.release_locks_since(held);
        for (auto const end = clock::now() + 4 * patience; clock::now() < end; session_.cancel.check())
            std::this_thread::sleep_for(milliseconds(10));
        return false;
    }

    /// Sets `newest` to a new snapshot, and returns the keys in which it may differ from the last one.
    mvcc::key_watch::changes advance(exec::sql_view& newest) {
        exec::sql_transaction& transaction = *session_.transaction();
        if (!group_watch_) {
            auto const paused = session_.shared.shard->pause_applying();
            newest = transaction.latest_view();
            if (transaction.groups() == nullptr) return watch_.take();
        }
        schema::object_id const table = layout_.table->id;
        if (!group_watch_)
            group_watch_.emplace(session_.shared.replicated->groups(), storage::object_prefix(table),
                                 storage::object_end(table));
        return group_watch_->advance([&] {
            mvcc::take_consistent_snapshot([&] { return transaction.refresh_snapshot(), transaction.snapshot(); });
            newest = transaction.view();
            return newest.base();
        });
    }

    /// Returns the number of rows that it has compared.
    std::size_t catch_up() {
        exec::sql_view newest;
        mvcc::key_watch::changes changed = advance(newest);
        std::vector<std::string>& keys = changed.keys;
        std::erase_if(keys, [&](std::string const& key) { return changed.from <= key && key < changed.to; });
        std::ranges::sort(keys);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
        std::size_t compared = 0, replaced = 0;
        // All old entries go first, because rows may have exchanged their unique keys.
        for (bool const adds : {false, true}) {
            exec::sql_view const &source = adds ? newest : indexed_, &other = adds ? indexed_ : newest;
            auto const visit = [&](storage::slice row, bool is_in_other) {
                session_.cancel.check();
                ++compared;
                if (is_in_other) return;
                layout_.decode(row.value, values_, nulls_);
                if (adds) build_.add(layout_, index_, row.key, {values_.data(), nulls_.data()});
                else build_.remove(layout_, index_, {row.key, {values_.data(), nulls_.data()}});
                if (++replaced % 2000 == 0) build_.flush();
            };
            for (std::size_t i = 0; i < keys.size(); ++i) {
                if (group_watch_ && i % fetched_rows == 0) fetch(std::span(keys).subspan(i), newest);
                if (auto const row = source.get(keys[i])) visit({keys[i], *row}, other.get(keys[i]) == *row);
            }
            if (changed.to.empty()) continue;
            auto scan = source.scan(changed.from, changed.to), other_scan = other.scan(changed.from, changed.to);
            storage::slice twin;
            bool has_twin = other_scan.next(twin);
            for (storage::slice row; scan.next(row);) {
                while (has_twin && twin.key < row.key) has_twin = other_scan.next(twin);
                visit(row, has_twin && twin.key == row.key && twin.value == row.value);
            }
        }
        indexed_ = newest;
        build_.flush();
        return compared;
    }

    /// Brings the first rows into the caches of both snapshots, with one call to each Raft group.
    void fetch(std::span<std::string const> keys, exec::sql_view const& newest) const {
        keys = keys.first(std::min(keys.size(), fetched_rows));
        std::vector<std::string_view> const wanted(keys.begin(), keys.end());
        std::vector<std::optional<storage::stored_value>> rows(wanted.size());
        for (exec::sql_view const* const view : {&indexed_, &newest}) view->base().get_many(wanted, rows);
    }

    static constexpr std::size_t fetched_rows = 256;

    session_context& session_;
    index_build& build_;
    schema::table_layout const& layout_;
    std::size_t index_;
    mvcc::key_watch watch_;
    std::optional<cluster::row_watch> group_watch_;  // It replaces `watch_` once there are several Raft groups.
    exec::sql_view indexed_;
    milliseconds waited_{0};
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
};

}  // namespace phantomdb::sql::ddl
