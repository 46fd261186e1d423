/// @file Defines `local_shards`, the model of `mvcc::store_filter`: what of each commit a node stores, and what it keeps in memory for that.
///
/// 1. A commit's own changes of the map come first. Spans that this node no longer keeps are erased with it.
/// 2. Of its keys, those are stored that the map gives this node. Those of which it has no complete copy are noted in the `row_cache`.
/// 3. What is stored goes to the `past`. A commit that erases spans, changes the map or is large is published at once, and begins a stretch.
#pragma once

#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/shards/legacy/past.hpp>
#include <phantomdb/cluster/shards/legacy/routed_snapshot.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/mvcc/read_view.hpp>
#include <phantomdb/mvcc/store_filter.hpp>

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Thread-safe. The mutex is taken after all others.
template <class Store>
class local_shards final : public mvcc::store_filter<Store> {
public:
    using snapshot_type = typename Store::snapshot_type;

    /// `self` is asked once the log is open.
    explicit local_shards(std::function<raft::node_id()> self, shard_limits limits = {})
        : find_self_(std::move(self)), limits_(limits) {}

    raft::node_id self() const { return self_; }
    shard_limits const& limits() const { return limits_; }
    /// Snapshots that are taken from now on reach other nodes.
    void connect(std::shared_ptr<shard_caller> caller) {
        std::lock_guard const hold(mutex_);
        caller_ = std::move(caller);
        open_snapshots_.clear();
    }

    /// Rows are refused until this is called with nobody.
    void refuse_rows_for(raft::node_id awaited) { log_waits_for_.store(awaited, std::memory_order_relaxed); }

    // ---- store_filter ----

    void open(Store& store) override {
        store_ = &store;
        self_ = find_self_();
        std::lock_guard const hold(mutex_);
        read_map();
    }

    void add(std::shared_ptr<storage::write_batch const> const& batch, storage::lsn_type lsn) override {
        batch_survey const survey = survey_of(*batch);
        if (next_map_->empty() && !survey.changes_map) return store_->add(*batch, lsn);
        auto stored = std::make_shared<storage::write_batch>();
        if (survey.changes_map) change_map(*batch, *stored);
        bool const writes_all = survey.changes_map || survey.erases_spans;
        if (writes_all) access().note_write_of_all(lsn);
        copy_own_changes(*batch, lsn, writes_all, *stored);
        store_->add(*stored, lsn);

        stretch_bytes_ += stored->bytes().size() + commit_bytes;
        if (writes_all || survey.changes_engines || stretch_bytes_ > limits_.stretch_bytes) publish_locked(lsn, true);
        else unpublished_.push_back({lsn, std::move(stored)});
    }

    void publish(storage::lsn_type lsn) override {
        if (next_map_->empty()) store_->publish(lsn);
        else if (!unpublished_.empty()) publish_locked(lsn, false);
    }

    void publish_image(storage::lsn_type lsn) override {
        std::lock_guard const hold(mutex_);
        has_shards_.store(true);  // readers wait until the map is known
        store_->publish(lsn);
        read_map();
        auto const is_lacking = [&](placed_shard const& shard) {
            return !shard.is_everywhere && shard.holders.contains(self_);
        };
        if (std::ranges::any_of(map_->shards(), is_lacking))
            throw error(errc::data_corrupted, "this node received a snapshot that lacks the shards it stores");
    }

    void admit(storage::write_batch const& batch) const override {
        raft::node_id const awaited = log_waits_for_.load(std::memory_order_relaxed);
        if (!has_lost_shards_.load(std::memory_order_relaxed) && awaited == raft::nobody) return;
        auto const known = map();
        auto const check = [&](std::string_view key, std::string_view) {
            placed_shard const* const shard = known->span_of(key).shard;
            if (shard != nullptr && shard->is_lost()) throw lost_shard_error(shard->number);
            if (storage::object_of(key) < schema::first_user_id || awaited == raft::nobody) return;
            std::string const node = std::to_string(number_of(awaited));
            throw error(errc::disk_full, "the log is full of commits that node " + node + " has not applied")
                .with_detail("It has the only copy of a shard.")
                .with_hint("Start it, raise wal_keep_size, or give its rows up by phantom.remove_node(" + node +
                           ", true).");
        };
        batch.for_each(check, [](std::string_view) {}, [](std::string_view, std::string_view) {});
    }

    snapshot_type snapshot() const override {
        if (!has_shards_.load()) {
            snapshot_type whole = store_->snapshot();
            if (!has_shards_.load()) return whole;
        }
        std::lock_guard const hold(mutex_);
        snapshot_type local = store_->snapshot();
        if (map_->empty()) return local;
        auto rows = open_snapshots_.empty() ? nullptr : open_snapshots_.back().lock();
        if (rows == nullptr || rows->lsn() != local.lsn()) {
            rows = std::make_shared<routed_snapshot<snapshot_type> const>(local, map_, access_, caller_);
            if (!open_snapshots_.empty() && open_snapshots_.back().expired()) open_snapshots_.pop_back();
            open_snapshots_.push_back(rows);
        }
        return local.through(std::move(rows));
    }

    // ---- what is visible ----

    /// Does not wait for a commit that becomes visible; may be true while an image does.
    bool may_have_shards() const { return has_shards_.load(); }
    /// Returns whether there is a map, or snapshots from before it was dropped may still be read.
    bool is_in_use() const {
        std::lock_guard const hold(mutex_);
        return !map_->empty() || !past_.empty() || !open_snapshots_.empty();
    }
    std::shared_ptr<shard_map const> map() const {
        std::lock_guard const hold(mutex_);
        return map_;
    }
    /// The store's own keys at `lsn`, or as they are now where less is applied. Nothing where that is no longer kept.
    std::optional<past_moment<snapshot_type>> moment_at(storage::lsn_type lsn) const {
        std::lock_guard const hold(mutex_);
        return find_moment(lsn);
    }
    /// Nothing, too, while the mutex is taken: a commit that becomes visible may wait for the disk with it.
    std::optional<past_moment<snapshot_type>> try_moment_at(storage::lsn_type lsn) const {
        std::unique_lock const hold(mutex_, std::try_to_lock);
        return hold.owns_lock() ? find_moment(lsn) : std::nullopt;
    }
    /// What an image holds, and its map.
    std::pair<snapshot_type, std::shared_ptr<shard_map const>> common_content() const {
        std::lock_guard const hold(mutex_);
        snapshot_type const local = store_->snapshot();
        if (map_->empty() || map_->shards().front().is_everywhere) return {local, map_};
        using routed = routed_snapshot<snapshot_type>;
        return {local.through(std::make_shared<routed const>(local, map_, access_, nullptr, shown_keys::common)), map_};
    }

    /// Fills in `newest`, `snapshots`, `former_holders` and `has_map`.
    void describe(shard_report& report) {
        std::vector<std::shared_ptr<shard_rows const>>
            open;  // the last owner may be this one, and must not be under the mutex
        std::lock_guard const hold(mutex_);
        report.newest = store_->applied();
        std::erase_if(open_snapshots_, [&](auto const& one) { return open.emplace_back(one.lock()) == nullptr; });
        report.has_map = !map_->empty() || !open_snapshots_.empty();
        std::set<shard_map const*> older_maps;
        for (auto const& rows : open) {
            if (rows == nullptr) continue;
            report.snapshots.push_back(rows->lsn());
            if (&rows->map() != map_.get()) older_maps.insert(&rows->map());
        }
        if (older_maps.empty()) return;
        auto const is_listed = [listed = map_->listed_nodes()](raft::node_id node) { return listed.contains(node); };
        for (shard_map const* const older : older_maps) {
            for (placed_shard const& shard : older->shards()) {
                if (!shard.is_complete_on(self_) && std::ranges::none_of(shard.holders, is_listed))
                    report.former_holders.insert(shard.holders.begin(), shard.holders.end());
            }
        }
    }
    /// Also ends the last stretch, whose snapshot would keep old pages for as long as the node is idle.
    void forget_past(past_needs const& needs, std::chrono::milliseconds now) {
        std::lock_guard const hold(mutex_);
        if (!map_->empty()) past_.begin_stretch(store_->snapshot(), map_);
        past_.forget(needs, now);
    }
    std::size_t stretches() const {
        std::lock_guard const hold(mutex_);
        return past_.stretches();
    }

private:
    static constexpr std::size_t commit_bytes = 64;  // so that a stretch does not get long by commits of other shards

    struct batch_survey {
        bool changes_map = false, changes_engines = false, erases_spans = false;
    };

    static bool is_of_map(std::string_view key) { return storage::object_of(key) == schema::shard_map_id; }
    static batch_survey survey_of(storage::write_batch const& batch) {
        batch_survey survey;
        auto const look = [&](std::string_view key, auto&&...) {
            survey.changes_map |= is_of_map(key);
            survey.changes_engines |= storage::object_of(key) == codec::engine_records_id;
        };
        batch.for_each(look, look, [&](std::string_view, std::string_view) { survey.erases_spans = true; });
        return survey;
    }

    /// Made with the first shard: a node without any does not need its memory. Readers use it only once the map has shards.
    shard_access& access() {
        if (access_ == nullptr) access_ = std::make_shared<shard_access>(self_, limits_);
        return *access_;
    }

    void change_map(storage::write_batch const& batch, storage::write_batch& stored) {
        shard_map::records_type records = next_map_->records();
        batch.for_each(
            [&](std::string_view key, std::string_view value) {
                if (is_of_map(key)) records[std::string(key)] = value;
            },
            [&](std::string_view key) {
                if (is_of_map(key)) records.erase(std::string(key));
            },
            [](std::string_view, std::string_view) {});
        auto const before = std::exchange(next_map_, std::make_shared<shard_map const>(std::move(records)));
        auto const is_kept = [&](map_span const& span) { return span.is_applied_on(self_); };
        for (map_span const& span : next_map_->spans()) {
            if (!is_kept(span) && std::ranges::any_of(before->spans_in(span.from, span.to), is_kept))
                stored.erase_span(span.from, span.to);
        }
    }

    void copy_own_changes(storage::write_batch const& batch, storage::lsn_type lsn, bool writes_all,
                          storage::write_batch& stored) {
        map_span const* span = &next_map_->spans().front();
        bool is_complete = true, is_kept = true;
        auto const keeps = [&](std::string_view key, std::optional<std::string_view> value) {
            if (!span->contains(key)) {
                span = &next_map_->span_of(key);
                is_complete = span->is_complete_on(self_), is_kept = span->is_applied_on(self_);
            }
            if (!is_complete) access_->note_write(key, lsn);
            if (!is_complete && !writes_all) access_->cache.follow_write(key, value, lsn);
            return is_kept;
        };
        batch.for_each(
            [&](std::string_view key, std::string_view value) {
                if (keeps(key, value)) stored.put(key, value);
            },
            [&](std::string_view key) {
                if (keeps(key, std::nullopt)) stored.erase(key);
            },
            [&](std::string_view from, std::string_view to) { stored.erase_span(from, to); });
    }

    void publish_locked(storage::lsn_type lsn, bool begins_stretch) {
        std::lock_guard const hold(mutex_);
        if (!past_.empty()) past_.add(unpublished_);
        unpublished_.clear();
        has_shards_.store(true);  // first, so that who sees the commit waits for its map
        store_->publish(lsn);
        if (begins_stretch || past_.empty()) begin_stretch(false);
    }

    // ---- with the mutex ----

    std::optional<past_moment<snapshot_type>> find_moment(storage::lsn_type lsn) const {
        snapshot_type now = store_->snapshot();
        if (now.lsn() > lsn) return past_.at(lsn);
        return past_moment<snapshot_type>{std::move(now), map_};
    }
    void read_map() {
        snapshot_type const local = store_->snapshot();
        next_map_ = std::make_shared<shard_map const>(shard_map::read(mvcc::read_view<Store>(local, {}, nullptr)));
        if (!next_map_->empty()) access().note_write_of_all(local.lsn());
        begin_stretch(true);
    }
    void begin_stretch(bool has_skipped) {
        if (std::exchange(map_, next_map_) != map_)
            has_lost_shards_ = std::ranges::any_of(map_->shards(), &placed_shard::is_lost);
        has_shards_.store(!map_->empty());
        stretch_bytes_ = 0;
        if (map_->empty()) return past_.end_stretch(store_->snapshot().lsn(), has_skipped);
        // After a crash the engines are of two moments, until the log has been applied again.
        if (store_->applied() >= store_->whole_from()) past_.begin_stretch(store_->snapshot(), map_, has_skipped);
    }

    std::function<raft::node_id()> const find_self_;
    shard_limits const limits_;
    Store* store_ = nullptr;
    raft::node_id self_ = raft::nobody;
    std::shared_ptr<shard_access> access_;

    // Of the applier.
    std::shared_ptr<shard_map const> next_map_;
    std::vector<mvcc::queued_commit> unpublished_;
    std::size_t stretch_bytes_ = 0;

    std::atomic<bool> has_shards_{false}, has_lost_shards_{false};
    std::atomic<raft::node_id> log_waits_for_{raft::nobody};
    mutable std::mutex mutex_;
    std::shared_ptr<shard_map const> map_;  // as of the store's snapshot
    past<snapshot_type> past_;
    std::shared_ptr<shard_caller> caller_;
    mutable std::vector<std::weak_ptr<shard_rows const>> open_snapshots_;  // by rising positions
};

}  // namespace phantomdb::cluster
