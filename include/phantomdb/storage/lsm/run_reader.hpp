/// @file Defines `run_reader`, by which compaction reads a run file.
#pragma once

#include <phantomdb/storage/lsm/run_file.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage::lsm {

/// Reads the entries of a run in order, past the cache, so that background work does not push out what readers need.
/// Used by one thread at a time.
template <env::environment Environment>
class run_reader {
public:
    /// From the first entry not below `from` on. A damaged block is left out if later spans in `erased` cover its keys.
    run_reader(run_file<Environment> const& file, std::string_view from, span_set const* erased = nullptr)
        : file_(file), erased_(erased), from_(from), next_(file.index().find(from)) {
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
        while (blocks_.empty() && next_ < file_.index().size()) {
            try {
                file_.read_blocks(next_, file_.end_of_batch(next_), [&](block b) {
                    blocks_.push_back(std::move(b));
                    ++next_;
                });
            } catch (file_damage const&) {
                if (!is_erased(next_++)) throw;
            }
        }
    }
    bool is_erased(std::size_t number) const {
        if (erased_ == nullptr) return false;
        for (std::string key = std::max(file_.block_begin(number), from_); key <= file_.index().last(number);) {
            erased_span const* const span = erased_->find(key);
            if (span == nullptr || span->lsn <= file_.properties().highest) return false;
            if (span->to.empty()) break;
            key = span->to;
        }
        return true;
    }

    run_file<Environment> const& file_;
    span_set const* erased_;
    std::string from_;
    std::size_t next_;
    std::vector<block> blocks_;
    block kept_;  // what was lent last
    std::size_t current_ = 0;
    std::uint32_t at_ = 0;
    entry entry_;
};

}  // namespace phantomdb::storage::lsm
