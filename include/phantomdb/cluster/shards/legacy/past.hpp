/// @file Defines `past`: a node's store as it was at recent positions of the log, for readers on other nodes.
///
/// Nodes apply commits in groups of their own, so the store has no snapshot at most positions. The past is a row of *stretches*: each a
/// snapshot and the few commits behind it. These only put and erase single keys, and leave the map alone.
#pragma once

#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// The store at one position: `base`, changed by `later`.
template <class Snapshot>
struct past_moment {
    Snapshot base;
    std::shared_ptr<shard_map const> map;
    std::vector<mvcc::queued_commit> later{};
};

/// What readers may still ask for.
struct past_needs {
    std::vector<storage::lsn_type> snapshots;            ///< rising
    storage::lsn_type all_from = ~storage::lsn_type{0};  ///< the position of the node that is furthest behind
    std::chrono::milliseconds give_up_before{};  ///< a stretch that has ended earlier is not kept for `all_from`
    std::chrono::milliseconds keep_since{};      ///< one that has ended later is kept in any case
};

/// Not thread-safe.
template <class Snapshot>
class past {
public:
    /// Begins a stretch. The previous one answers for all positions below `base`, unless an image has `skipped` commits in between.
    void begin_stretch(Snapshot base, std::shared_ptr<shard_map const> map, bool skipped = false) {
        end_stretch(base.lsn(), skipped);
        stretches_.push_back({{std::move(base), std::move(map)}});
    }
    /// Ends the last stretch before `lsn`, unless it has ended already.
    void end_stretch(storage::lsn_type lsn, bool skipped) {
        if (stretches_.empty() || stretches_.back().end != open_end) return;
        stretch& last = stretches_.back();
        storage::lsn_type const known = last.later.empty() ? last.base.lsn() : last.later.back().lsn;
        last.end = skipped ? known + 1 : lsn;
        if (last.end == last.base.lsn()) stretches_.pop_back();
    }
    void add(std::span<mvcc::queued_commit const> commits) {
        auto& later = stretches_.back().later;
        later.insert(later.end(), commits.begin(), commits.end());
    }
    bool empty() const { return stretches_.empty(); }
    std::size_t stretches() const { return stretches_.size(); }

    /// Nothing where it is not kept. Everything up to `lsn` has been applied.
    std::optional<past_moment<Snapshot>> at(storage::lsn_type lsn) const {
        auto const found = std::ranges::upper_bound(stretches_, lsn, {}, &stretch::end);
        if (found == stretches_.end() || found->base.lsn() > lsn) return std::nullopt;
        auto const end = std::ranges::upper_bound(found->later, lsn, {}, &mvcc::queued_commit::lsn);
        return past_moment<Snapshot>{found->base, found->map, {found->later.begin(), end}};
    }

    void forget(past_needs const& needs, std::chrono::milliseconds now) {
        for (stretch& one : stretches_) {
            if (one.end != open_end && !one.ended_at) one.ended_at = now;
        }
        std::erase_if(stretches_, [&](stretch const& one) {
            if (!one.ended_at || *one.ended_at >= needs.keep_since) return false;
            if (one.end > needs.all_from && *one.ended_at >= needs.give_up_before) return false;
            auto const reader = std::ranges::lower_bound(needs.snapshots, one.base.lsn());
            return reader == needs.snapshots.end() || *reader >= one.end;
        });
    }

private:
    static constexpr storage::lsn_type open_end = ~storage::lsn_type{0};

    struct stretch : past_moment<Snapshot> {
        storage::lsn_type end = open_end;                     // the first position that it does not answer for
        std::optional<std::chrono::milliseconds> ended_at{};  // when `forget` first saw that
    };

    std::deque<stretch> stretches_;
};

}  // namespace phantomdb::cluster
