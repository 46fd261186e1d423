/// @file Defines `checked_cursor`, which stops in front of the damaged and detached pages of a tree.
#pragma once

#include <phantomdb/storage/btree/tree_probe.hpp>
#include <phantomdb/storage/btree/tree_snapshot.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Models `ordered_cursor`, with the obstacles that `damaged_range` describes. The version must outlive it.
template <class Pages>
class checked_cursor {
public:
    checked_cursor() = default;
    explicit checked_cursor(tree_version<Pages> const& version)
        : tree_(version.pages, version.root, version.number),
          version_(&version),
          has_fences_(version.has_lost_keys()) {}

    /// From now on, the cursor shows whatever keys it can read, and passes over damage.
    void skip_damage() {
        skips_damage_ = true;
        has_fences_ = false;
    }
    damaged_range const* obstacle() const { return obstacle_.get(); }

    bool valid() const {
        if (obstacle_ != nullptr) [[unlikely]]
            obstacle_->raise();
        return tree_.valid();
    }
    std::string_view key() const { return tree_.key(); }
    std::string_view value() const { return tree_.value(); }
    lsn_type lsn() const { return tree_.lsn(); }

    void seek(std::string_view key) { seek_toward<true>(key); }
    void seek_before(std::string_view key) { seek_toward<false>(key); }
    void next() {
        erased_span const* const fence = next_fence<true>();
        tree_.next();
        finish_step<true>(fence);
    }
    void prev() {
        erased_span const* const fence = next_fence<false>();
        tree_.prev();
        finish_step<false>(fence);
    }

    entry_run next_run(std::string_view to, unsigned most = 65536) {
        return take<true>(to, [&](std::string_view bound) { return tree_.next_run(bound, most); });
    }
    std::size_t next_chunk(std::span<slice> out, std::string_view to) {
        return take<true>(to, [&](std::string_view bound) { return tree_.next_chunk(out, bound); });
    }
    std::size_t prev_chunk(std::span<slice> out, std::string_view from) {
        return take<false>(from, [&](std::string_view bound) { return tree_.prev_chunk(out, bound); });
    }

private:
    /// A *fence* is the next detached range in the cursor's direction. The tree itself shows no trace of it.
    template <bool Forward>
    [[gnu::noinline]] erased_span const* fence_from(std::string_view key) const {
        auto const& spans = version_->inventory->lost.spans();
        auto const after = std::ranges::partition_point(spans, [&](erased_span const& span) {
            return Forward ? !span.to.empty() && span.to <= key : key.empty() || span.from < key;
        });
        if constexpr (Forward) return after == spans.end() ? nullptr : &*after;
        else return after == spans.begin() ? nullptr : &*(after - 1);
    }
    template <bool Forward>
    erased_span const* next_fence() const {
        return has_fences_ ? fence_from<Forward>(tree_.key()) : nullptr;
    }

    template <bool Forward>
    void seek_toward(std::string_view key) {
        erased_span const* const fence = has_fences_ ? fence_from<Forward>(key) : nullptr;
        if (obstacle_ != nullptr) [[unlikely]]
            obstacle_.reset();
        if constexpr (Forward) tree_.seek(key);
        else tree_.seek_before(key);
        if (tree_.take_damage()) [[unlikely]]
            resume<Forward>(std::string(key));
        if (fence != nullptr) [[unlikely]]
            stop_at<Forward>(*fence);
    }

    template <bool Forward, class Read>
    auto take(std::string_view bound, Read const& read) -> decltype(read(bound)) {
        if (obstacle_ != nullptr) [[unlikely]] {
            obstacle_->require_outside(Forward ? "" : bound, Forward ? bound : "");
            return {};
        }
        if (!tree_.valid()) return read(bound);
        erased_span const* const fence = next_fence<Forward>();
        if (fence != nullptr && (Forward ? bound.empty() || fence->from < bound : fence->to > bound)) [[unlikely]]
            bound = Forward ? fence->from : fence->to;
        auto entries = read(bound);
        finish_step<Forward>(fence);
        return entries;
    }

    template <bool Forward>
    void finish_step(erased_span const* fence) {
        if (tree_.take_damage()) [[unlikely]]
            resume<Forward>(tree_.template bound_of_last_leaf<Forward>());
        if (fence != nullptr) [[unlikely]]
            stop_at<Forward>(*fence);
    }

    /// Continues a seek that has met a damaged page. The page is no obstacle where no object can have keys.
    template <bool Forward>
    [[gnu::noinline]] void resume(std::string key) {
        do {
            probed_page const page = probe_tree<Forward>(*version_->pages, version_->root, key);
            if (page.entry) {
                // A backward seek would begin in the leaf of `key`, which may be the damaged one.
                tree_.template reposition<true>(*page.entry);
                if (tree_.take_damage())
                    throw error(errc::data_corrupted, "two reads of the same page have returned different bytes");
                return;
            }
            if (page.damage && !skips_damage_) {
                auto const ranges =
                    version_->inventory->objects.clip(Forward ? key : page.from, Forward ? page.to : key);
                if (!ranges.empty()) {
                    auto const& nearest = Forward ? ranges.front() : ranges.back();
                    obstacle_ = std::make_shared<damaged_range const>(
                        damaged_range{nearest.first, nearest.second, *page.damage});
                    return;
                }
            }
            key = Forward ? page.to : page.from;
        } while (!key.empty());
    }

    template <bool Forward>
    [[gnu::noinline]] void stop_at(erased_span const& fence) {
        if (obstacle_ != nullptr) {
            if (Forward ? obstacle_->from < fence.from : !fence.to.empty() && obstacle_->overlaps(fence.to, {})) return;
        } else if (tree_.valid() && (Forward ? key() < fence.from : !fence.to.empty() && key() >= fence.to)) {
            return;
        }
        obstacle_ = std::make_shared<damaged_range const>(version_->inventory->damage_of(fence));
    }

    basic_cursor<Pages, on_damage::stop> tree_;
    tree_version<Pages> const* version_ = nullptr;
    std::shared_ptr<damaged_range const> obstacle_;
    bool has_fences_ = false, skips_damage_ = false;
};

}  // namespace phantomdb::storage
