/// @file Defines `blocked_merge`, which keeps compaction going while a run has a damaged block.
#pragma once

#include <phantomdb/storage/lsm/merge.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::storage::lsm {

template <env::environment Environment>
span_set all_spans_of(run_list<Environment> const& runs) {
    std::vector<erased_span> spans;
    for (auto const& run : runs) spans.insert(spans.end(), run->spans().spans().begin(), run->spans().spans().end());
    return span_set::of(std::move(spans));
}

/// Describes a merge that has met a damaged block. It is tried again after the next range delete, which may have made
/// the block obsolete. Until then, only newer runs are merged. The object is immutable.
template <env::environment Environment>
class blocked_merge {
public:
    blocked_merge(run_list<Environment> const& runs, merge_choice const& choice, file_damage const& cause)
        : first_blocked_(runs[choice.first]), last_erasure_(last_erasure_in(runs)), cause_(cause) {
        if (choice.started) return;
        auto const is_damaged = [&](auto const& piece) { return piece.file->path() == cause.file; };
        for (auto const& run : runs) {
            if (std::ranges::any_of(run->pieces(), is_damaged)) first_blocked_ = run;
        }
    }

    error const& cause() const { return cause_; }
    bool still_holds(run_list<Environment> const& runs) const {
        return last_erasure_in(runs) == last_erasure_ && std::ranges::count(runs, first_blocked_.lock()) > 0;
    }

    /// Requires `still_holds`. The merge must run in one step, because a manifest describes only one that is under way.
    std::optional<merge_choice> choose_newer_runs(run_list<Environment> const& runs) const {
        auto const newer = static_cast<std::size_t>(std::ranges::find(runs, first_blocked_.lock()) - runs.begin());
        for (std::size_t first = 0, end = 0; first < newer; first = end) {
            while (end < newer && runs[end]->level() == runs[first]->level()) ++end;
            if (end - first >= tier_runs) return merge_choice{first, end, runs[first]->level() + 1, false, false};
        }
        return std::nullopt;
    }

private:
    static lsn_type last_erasure_in(run_list<Environment> const& runs) {
        lsn_type last = 0;
        for (auto const& run : runs) {
            for (erased_span const& span : run->spans().spans()) last = std::max(last, span.lsn);
        }
        return last;
    }

    std::weak_ptr<sorted_run<Environment> const> first_blocked_;
    lsn_type last_erasure_;
    error cause_;
};

}  // namespace phantomdb::storage::lsm
