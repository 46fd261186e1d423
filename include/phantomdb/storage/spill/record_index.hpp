/// @file Defines `record_index`, which keeps sorted records in a spill file and finds those of one key.
#pragma once

#include <phantomdb/storage/spill/record_pages.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>

namespace phantomdb::storage {

/// One thread at a time may use it. A lookup reads one small page, or none if keys are sought in ascending order.
class record_index {
public:
    /// `total_bytes` is the size of all keys and values.
    record_index(record_sorter& source, std::uint64_t total_bytes, spill_account& account)
        : pages_(std::make_shared<spill_file>(account), 4) {
        std::uint64_t const page_bytes = std::max<std::uint64_t>(4000, total_bytes >> 16);
        std::uint64_t bytes = 0;
        for (slice record; source.next(record); bytes += record.key.size() + record.value.size() + 2) {
            if (bytes >= page_bytes + 32 * record.key.size()) {
                pages_.seal();
                fences_.push_back({std::string(record.key), pages_.size()});
                bytes = 0;
            }
            pages_.append(record);
        }
    }

    void seek(std::string_view key) {
        auto const above = std::ranges::lower_bound(fences_, key, {}, &fence::key);
        std::size_t const first = above == fences_.begin() ? 0 : std::prev(above)->number;
        start_ = key >= sought_ ? std::max(start_, first) : first;
        sought_ = key;
        while (start_ < pages_.size() && pages_.at(start_).key < key) ++start_;
        position_ = start_;
    }

    /// Returns false if the key has no further record. The record is valid until the next call.
    bool next(slice& record) {
        if (position_ == pages_.size()) return false;
        record = pages_.at(position_++);
        return record.key == sought_;
    }

private:
    struct fence {
        std::string key;
        std::size_t number;
    };

    record_pages pages_;
    std::vector<fence> fences_;
    std::string sought_;
    std::size_t start_ = 0, position_ = 0;
};

}  // namespace phantomdb::storage
