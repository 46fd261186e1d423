/// @file Defines `key_watch`, which collects the keys in one range that commits write.
#pragma once

#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <new>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// The applier records each batch before it becomes visible. Other threads call it only while applying is paused.
class key_watch {
public:
    struct changes {
        std::vector<std::string> keys;  ///< They are in no order, and may repeat.
        std::string from, to;           ///< Any key in this range may have changed too. It is empty if `to` is.
    };

    /// `to` must not be empty.
    key_watch(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}

    void record(storage::write_batch const& batch) noexcept {
        auto const add_key = [&](std::string_view key, auto...) {
            if (!is_complete_ || key < from_ || key >= to_) return;
            bytes_ += changes_.keys.emplace_back(key).size() + sizeof(std::string);
            if (bytes_ > most_bytes) lose_track();
        };
        auto const add_span = [&](std::string_view from, std::string_view to) {
            from = std::max<std::string_view>(from, from_);
            if (to.empty() || to > to_) to = to_;
            if (from >= to) return;
            if (changes_.to.empty() || from < changes_.from) changes_.from = from;
            if (to > changes_.to) changes_.to = to;
        };
        try {
            batch.for_each(add_key, add_key, add_span);
            staging::for_each_staged_range(batch, add_span);
        } catch (std::exception const&) {
            lose_track();
        }
    }

    void lose_track() noexcept { is_complete_ = false; }

    /// Returns the changes since the last call.
    changes take() {
        if (!is_complete_) changes_ = {{}, from_, to_};
        is_complete_ = true;
        bytes_ = 0;
        return std::exchange(changes_, {});
    }

private:
    static constexpr std::size_t most_bytes = std::size_t{8} << 20;

    std::string const from_, to_;
    changes changes_;
    std::size_t bytes_ = 0;
    bool is_complete_ = true;
};

}  // namespace phantomdb::mvcc
