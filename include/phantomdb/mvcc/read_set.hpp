/// @file Defines `read_set`, what a SERIALIZABLE transaction has read.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::mvcc {

/// Keys and spans. Remembers more than it was told where that saves memory: a false alarm is a retry, a miss a wrong answer.
/// Used by one thread.
class read_set {
public:
    void add_key(std::string_view key) {
        if (widened_) {
            widen(key);
        } else if (keys_.size() < max_keys) {
            keys_.emplace(key);
        } else {
            least_ = *keys_.begin();
            greatest_ = *keys_.rbegin();
            widened_ = true;
            keys_.clear();
            widen(key);
        }
    }

    /// Begins a span [from, from); its bounds move as the reader does. Empty `to` in `stretch_*`: to the end.
    std::size_t add_span(std::string_view from, std::string_view to) {
        if (spans_.size() >= max_spans) [[unlikely]]
            return widen_last_span(from, to);
        spans_.push_back({std::string(from), std::string(to), false});
        return spans_.size() - 1;
    }
    void stretch_to(std::size_t index, std::string_view to) {
        if (index == max_spans) return;
        spans_[index].to = to;
        spans_[index].used = true;
    }
    void stretch_from(std::size_t index, std::string_view from) {
        if (index == max_spans) return;
        spans_[index].from = from;
        spans_[index].used = true;
    }

    /// Takes the reads that no addition to a value can change (mvcc/late_writes.hpp). They are a part of this set, and of its copies.
    read_set& beside_additions() {
        if (beside_additions_ == nullptr) beside_additions_ = std::make_shared<read_set>();
        return *beside_additions_;
    }

    /// Whether `key` was read. O(log keys + spans).
    bool contains(std::string_view key) const {
        return minds_addition(key) || (beside_additions_ != nullptr && beside_additions_->contains(key));
    }
    /// The same without `beside_additions`.
    bool minds_addition(std::string_view key) const {
        if (widened_ ? key >= least_ && key <= greatest_ : keys_.find(key) != keys_.end()) return true;
        return std::any_of(spans_.begin(), spans_.end(),
                           [&](span const& s) { return s.used && key >= s.from && (s.to.empty() || key < s.to); });
    }

    /// Whether any key in [from, to) may have been read; empty `to`: to the end. O(log keys + spans).
    bool overlaps(std::string_view from, std::string_view to) const {
        if (beside_additions_ != nullptr && beside_additions_->overlaps(from, to)) return true;
        if (widened_) {
            if ((to.empty() || least_ < to) && from <= greatest_) return true;
        } else if (auto const key = keys_.lower_bound(from); key != keys_.end() && (to.empty() || *key < to)) {
            return true;
        }
        return std::any_of(spans_.begin(), spans_.end(), [&](span const& s) {
            return s.used && (to.empty() || s.from < to) && (s.to.empty() || from < s.to);
        });
    }

    template <class Archive>
    void serialize(Archive& a, unsigned version) {
        if (Archive::is_saving::value && beside_additions_ != nullptr) return united().serialize(a, version);
        a & keys_ & spans_ & widened_ & least_ & greatest_;
    }

    /// The LSNs of commits behind the snapshot's position whose writes were read all the same. They are not stored.
    std::vector<std::uint64_t> seen_commits;

private:
    struct span {
        std::string from, to;
        bool used;

        template <class Archive>
        void serialize(Archive& a, unsigned) {
            a & from & to & used;
        }
    };

    /// All reads as ordinary ones, which is the form that is stored.
    read_set united() const {
        read_set all = *this;
        auto const other = std::move(all.beside_additions_);
        for (std::string const& key : other->keys_) all.add_key(key);
        all.spans_.insert(all.spans_.end(), other->spans_.begin(), other->spans_.end());
        if (other->widened_) all.spans_.push_back({other->least_, other->greatest_ + '\0', true});
        return all;
    }

    void widen(std::string_view key) {
        if (key < least_) least_ = key;
        if (key > greatest_) greatest_ = key;
    }

    /// All scans beyond `max_spans` share one span, which covers their whole bounds.
    [[gnu::noinline]] std::size_t widen_last_span(std::string_view from, std::string_view to) {
        if (spans_.size() == max_spans) spans_.push_back({std::string(from), std::string(to), true});
        span& shared = spans_[max_spans];
        if (from < shared.from) shared.from = from;
        if (to.empty() || (!shared.to.empty() && to > shared.to)) shared.to = to;
        return max_spans;
    }

    static constexpr std::size_t max_keys = 16384, max_spans = 16384;

    std::set<std::string, std::less<>> keys_;
    std::vector<span> spans_;
    bool widened_ = false;  // then every key in [least_, greatest_] counts as read
    std::string least_, greatest_;
    std::shared_ptr<read_set> beside_additions_;
};

}  // namespace phantomdb::mvcc
