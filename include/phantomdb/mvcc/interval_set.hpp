/// @file Defines the keys of interval locks, and `interval_set`, the intervals that one transaction has locked.
///
///     u32 3 (`lock_names_id`) · "interval" · u32 size of `from` · from · to
///
/// The key holds the whole interval, so RPCs and prepared transactions carry it like any other lock.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::mvcc {

inline constexpr std::string_view interval_key_mark{"\0\0\0\3interval", 12};

inline bool is_interval_key(std::string_view key) { return key.starts_with(interval_key_mark); }

/// The byte strings in [from, to). It borrows its bounds.
struct lock_interval {
    std::string_view from, to;

    static lock_interval of(std::string_view key) {
        std::size_t size = 0;
        for (unsigned char const byte : key.substr(interval_key_mark.size(), 4)) size = size << 8 | byte;
        std::string_view const bounds = key.substr(interval_key_mark.size() + 4);
        return {bounds.substr(0, size), bounds.substr(size)};
    }

    /// Returns the key that locks this interval under `prefix`. Requires `from < to`.
    std::string key(std::string_view prefix) const {
        std::string bytes(interval_key_mark);
        std::size_t const size = prefix.size() + from.size();
        for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(size >> shift);
        bytes.append(prefix).append(from).append(prefix).append(to);
        return bytes;
    }
};

/// Returns a key that begins with the ID of the object that a lock belongs to.
inline std::string_view first_locked_key(std::string_view key) {
    return is_interval_key(key) ? lock_interval::of(key).from : key;
}

/// A stack of interval keys, which it borrows. It indexes only the intervals that lie within no other. Their upper
/// bounds ascend with their lower bounds, so a search takes O(log n) however much they overlap. It is not thread-safe.
class interval_set {
public:
    bool empty() const { return steps_.empty(); }

    /// Returns the key of an interval that overlaps this one, or an empty string.
    std::string_view find_overlap(lock_interval wanted) const {
        auto last = outermost_.lower_bound(wanted.to);
        return last != outermost_.begin() && end_of(--last) > wanted.from ? last->second : std::string_view();
    }

    /// Changes nothing if it throws.
    void push(std::string_view key) {
        if (steps_.size() == steps_.capacity()) steps_.reserve(2 * steps_.size() + 1);
        auto const [from, to] = lock_interval::of(key);
        if (auto last = outermost_.upper_bound(from); last != outermost_.begin() && end_of(--last) >= to) {
            steps_.emplace_back();
            return;
        }
        key_map added{{from, key}};
        step& record = steps_.emplace_back();
        record.indexed_key = key;
        for (auto inner = outermost_.lower_bound(from); inner != outermost_.end() && end_of(inner) <= to;)
            record.covered.insert(outermost_.extract(inner++));
        outermost_.merge(added);
    }

    /// Undoes the last `push`, and allocates nothing.
    void pop() {
        step& record = steps_.back();
        if (!record.indexed_key.empty()) outermost_.erase(lock_interval::of(record.indexed_key).from);
        outermost_.merge(record.covered);
        steps_.pop_back();
    }

private:
    using key_map = std::map<std::string_view, std::string_view>;  // by lower bound
    struct step {
        std::string_view indexed_key;  ///< It is empty if an earlier interval contains this one.
        key_map covered;
    };

    static std::string_view end_of(key_map::const_iterator position) { return lock_interval::of(position->second).to; }

    key_map outermost_;
    std::vector<step> steps_;
};

}  // namespace phantomdb::mvcc
