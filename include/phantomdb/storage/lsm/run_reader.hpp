/// @file Defines `run_reader`, by which compaction reads a run file.
#pragma once

#include <phantomdb/storage/lsm/run_file.hpp>

#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage::lsm {

/// Reads the entries of a run in order, past the cache, so that background work does not push out what readers need.
/// Used by one thread at a time.
template <env::environment Environment>
class run_reader {
public:
    /// From the first entry not below `from` on.
    run_reader(run_file<Environment> const& file, std::string_view from) : file_(file), next_(file.index().find(from)) {
        fill();
        if (valid()) {
            at_ = blocks_[current_].lower_bound(from);
            settle();
        }
    }
    bool valid() const { return current_ < blocks_.size(); }
    entry const& operator*() const { return entry_; }
    /// The bytes of the entry before stay where they are until the next call but one at the earliest.
    void next() {
        ++at_;
        settle();
    }

private:
    void settle() {
        if (at_ == blocks_[current_].count()) {
            at_ = 0;
            if (++current_ == blocks_.size()) {
                fill();
                if (!valid()) return;
            }
        }
        entry_ = blocks_[current_].at(at_);
    }
    void fill() {
        kept_ = blocks_.empty() ? block() : std::move(blocks_.back());
        blocks_.clear();
        current_ = 0;
        std::size_t const last = file_.end_of_batch(next_);
        if (last > next_) file_.read_blocks(next_, last, [&](block b) { blocks_.push_back(std::move(b)); });
        next_ = last;
    }

    run_file<Environment> const& file_;
    std::size_t next_;
    std::vector<block> blocks_;
    block kept_;  // what was lent last
    std::size_t current_ = 0;
    std::uint32_t at_ = 0;
    entry entry_;
};

}  // namespace phantomdb::storage::lsm
