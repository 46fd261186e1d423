/// @file Defines `shard_filler`: copies to this node the older rows of the shards whose filler it is.
///
/// 0. The node catches up with the group, and the fill passes the `fill_gate`.
/// 1. With applying paused: a snapshot is taken, and the next range of keys is watched.
/// 2. A holder sends the first page of that range, as of the snapshot.
/// 3. With applying paused: the rows that no commit has written since 1 are stored.
/// 4. After the last page, a checkpoint. The fill is done, which `shard_node` reports.
///
/// Nothing of a fill's progress is stored. After a restart it begins again, and puts the same rows over those that are there.
#pragma once

#include <phantomdb/cluster/shards/local_shards.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::cluster {

struct fill_progress {
    bool has_begun = false;
    std::uint64_t bytes = 0;
    std::string next{};  ///< the first key that is still to be copied
    /// Once it is done: when, and the position as of which the newest of its rows seem written.
    std::optional<std::chrono::milliseconds> done_at{};
    storage::lsn_type done_lsn = 0;
    std::chrono::milliseconds paused_until{};  ///< after a failure
};

/// What fills need of their node. Both are called by a task.
struct fill_host {
    /// Returns once the node has applied all that was committed before the call. Throws where that takes long.
    std::function<void()> catch_up;
    std::function<void(std::string const&)> on_trouble{};  ///< is told why a fill has to pause
};

/// Thread-safe. One task of the surroundings works at a time; it has to be over before this ends.
template <class Shard>
class shard_filler {
    using store_type = typename Shard::store_type;

    auto begun_fills() const { return begun_fills_file(shard_.environment(), shard_.directory()); }

public:
    shard_filler(call_surroundings& around, Shard& shard, local_shards<store_type>& local, fill_host host)
        : around_(around),
          shard_(shard),
          local_(local),
          host_(std::move(host)),
          gate_(begun_fills().load(local.self(), *local.map())) {}

    /// See `fill_gate`. With 0, it promises nothing new.
    fill_promise defer_until(raft::log_index committed) {
        std::lock_guard const hold(mutex_);
        gate_.defer_until(committed);
        return gate_.promise();
    }

    /// Follows the map. Returns the fills that it gives this node, by number.
    std::map<std::uint64_t, fill_progress> tick(shard_map const& map, raft::log_index applied) {
        std::lock_guard const hold(mutex_);
        applied_ = applied;
        std::map<std::uint64_t, fill_progress> fills;
        for (placed_shard const& shard : map.shards()) {
            auto const own = shard.fillers.find(local_.self());
            if (own == shard.fillers.end()) continue;
            fill_progress& fill = fills[own->second] = fills_[own->second];
            if (fill.done_at || is_busy_ || is_stopped_ || around_.now() < fill.paused_until) continue;
            around_.run([this, number = shard.number, id = own->second] { work(number, id); });
            is_busy_ = true;
        }
        return fills_ = std::move(fills);
    }
    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
    }

private:
    static constexpr std::uint64_t checkpoint_bytes = std::uint64_t{256} << 20;

    void work(std::uint64_t shard, std::uint64_t id) noexcept {
        fill_progress fill = progress_of(id);
        try {
            if (!fill.has_begun && keep(id, fill)) fill.has_begun = pass_gate(id);
            std::uint64_t durable = fill.bytes;
            while (keep(id, fill) && fill.has_begun && !fill.done_at && copy_page(shard, id, fill)) {
                if (fill.bytes - durable < checkpoint_bytes) continue;
                shard_.checkpoint();  // the log does not grow by a fill, so nothing else asks for one
                durable = fill.bytes;
            }
        } catch (std::exception const& e) {
            fill.paused_until = around_.now() + local_.limits().patience / 5;
            if (keep(id, fill) && host_.on_trouble)
                host_.on_trouble("shard " + std::to_string(shard) + " cannot be copied now: " + e.what());
        }
        {
            auto const paused = shard_.pause_applying();
            local_.unwatch();
        }
        std::lock_guard const hold(mutex_);
        is_busy_ = false;
    }

    bool pass_gate(std::uint64_t id) {
        host_.catch_up();
        std::unique_lock hold(mutex_);
        if (!gate_.pass(id, applied_)) return false;
        std::uint64_t const newest = gate_.promise().above;
        hold.unlock();
        begun_fills().store(newest);
        return true;
    }

    /// Returns false where the map no longer has the fill.
    bool copy_page(std::uint64_t number, std::uint64_t id, fill_progress& fill) {
        auto paused = shard_.pause_applying();
        auto const snapshot = local_.snapshot();
        shard_rows const* const rows = shard_rows_of(snapshot);
        placed_shard const* const shard = rows != nullptr ? rows->map().find(number) : nullptr;
        if (shard == nullptr || !shard->fillers.contains(rows->self()) || shard->fillers.at(rows->self()) != id)
            return false;
        auto const spans = rows->map().spans_in(fill.next, {});
        auto const span = std::ranges::find(spans, shard, &map_span::shard);
        if (span != spans.end() && !shard->is_everywhere) {
            std::string const from = std::max(fill.next, span->from);
            local_.watch(from, span->to);
            paused.unlock();
            auto const page = rows->fetch_page(*shard, {from, span->to}, false, local_.limits().page_bytes);
            paused.lock();
            if (!local_.insert(page->rows)) return true;
            fill.bytes += page->bytes.size();
            if (!page->to.empty()) return fill.next = page->to, true;
        }
        fill.done_lsn = shard_.store().applied();
        paused.unlock();
        shard_.checkpoint_unlogged();
        fill.done_at = around_.now();
        return true;
    }

    fill_progress progress_of(std::uint64_t id) {
        std::lock_guard const hold(mutex_);
        return fills_[id];
    }
    /// Returns false if the work is to end.
    bool keep(std::uint64_t id, fill_progress const& fill) {
        std::lock_guard const hold(mutex_);
        fills_[id] = fill;
        return !is_stopped_;
    }

    call_surroundings& around_;
    Shard& shard_;
    local_shards<store_type>& local_;
    fill_host const host_;
    std::mutex mutex_;
    fill_gate gate_;
    raft::log_index applied_ = 0;  // as of the last tick
    std::map<std::uint64_t, fill_progress> fills_;
    bool is_busy_ = false, is_stopped_ = false;
};

}  // namespace phantomdb::cluster
