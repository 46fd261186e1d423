/// @file Defines `fetched_page`, the rows of a range that another node has sent, and `page_cache`, which keeps those that were asked for ahead.
#pragma once

#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/slice.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Keys [first, second).
using key_range = std::pair<std::string, std::string>;

/// The smaller of two upper bounds, of which an empty one is the end.
inline std::string_view nearer_end(std::string_view a, std::string_view b) {
    return a.empty() ? b : b.empty() ? a : std::min(a, b);
}

/// `bytes` in a buffer of their own, which lives as long as the value's pin.
inline storage::stored_value pinned_value(std::string bytes, storage::lsn_type lsn) {
    struct buffer : storage::pinned_bytes {
        std::string bytes;
    };
    auto* const made =
        new buffer{{{0}, [](storage::pinned_bytes* last) { delete static_cast<buffer*>(last); }}, std::move(bytes)};
    return {made->bytes, lsn, storage::byte_pin(*made)};
}

inline error unreadable_answer() { return error(errc::data_corrupted, "the answer of another node cannot be read"); }

/// Rows that a holder has sent, by rising keys: all that [from, to) has.
struct fetched_page {
    /// `answer` has the first rows of `wanted`, or the last. Throws data_corrupted.
    fetched_page(key_range wanted, row_page answer, bool is_backward)
        : from(std::move(wanted.first)), to(std::move(wanted.second)), bytes(std::move(answer.rows)) {
        for (std::string_view rest = bytes; !rest.empty();) {
            storage::slice& row = rows.emplace_back();
            if (!codec::take_bytes(rest, row.key) || !codec::take_bytes(rest, row.value) ||
                !codec::take_varint(rest, lsns.emplace_back()))
                throw unreadable_answer();
        }
        if (!answer.is_last && rows.empty()) throw unreadable_answer();
        if (!answer.is_last && is_backward) from = rows.back().key;
        if (!answer.is_last && !is_backward) to = std::string(rows.back().key) + '\0';
        if (is_backward) std::ranges::reverse(rows), std::ranges::reverse(lsns);
    }
    fetched_page(fetched_page const&) = delete;
    fetched_page& operator=(fetched_page const&) = delete;

    std::string from, to;
    std::string const bytes;  ///< of `rows`
    std::vector<storage::slice> rows;
    std::vector<storage::lsn_type> lsns;
};

/// The first pages of ranges, each as of one position of the log. Thread-safe.
class page_cache {
public:
    explicit page_cache(std::size_t most_bytes) : most_bytes_(most_bytes) {}

    /// Null unless just this range was kept, as of just this position.
    std::shared_ptr<fetched_page const> find(storage::lsn_type lsn, key_range const& range) const {
        std::lock_guard const hold(mutex_);
        auto const found = pages_.find({lsn, range});
        return found == pages_.end() ? nullptr : found->second;
    }

    void keep(storage::lsn_type lsn, key_range range, std::shared_ptr<fetched_page const> page) {
        std::size_t const bytes = page->bytes.size() + page->rows.size() * row_bytes +
                                  2 * (range.first.size() + range.second.size()) + entry_bytes;
        std::lock_guard const hold(mutex_);
        // A page is read soon after it was kept, so forgetting all at once costs few calls.
        if ((bytes_ += bytes) > most_bytes_) pages_.clear(), bytes_ = bytes;
        pages_.insert_or_assign({lsn, std::move(range)}, std::move(page));
    }

private:
    static constexpr std::size_t entry_bytes = 300, row_bytes = sizeof(storage::slice) + sizeof(storage::lsn_type);

    std::size_t const most_bytes_;
    mutable std::mutex mutex_;
    std::map<std::pair<storage::lsn_type, key_range>, std::shared_ptr<fetched_page const>> pages_;
    std::size_t bytes_ = 0;  // added since it was last emptied
};

}  // namespace phantomdb::cluster
