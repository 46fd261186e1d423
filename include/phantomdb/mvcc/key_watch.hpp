/// @file Defines `key_watch`, which collects the keys in one range that commits write.
#pragma once

#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <new>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// The applier records each batch before it becomes visible. Other threads call it only while applying is paused.
class key_watch {
public:
    key_watch(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}

    void record(storage::write_batch const& batch) noexcept {
        auto const add_key = [&](std::string_view key, auto...) {
            if (!is_complete_ || key < from_ || key >= to_) return;
            bytes_ += keys_.emplace_back(key).size() + sizeof(std::string);
            if (bytes_ > most_bytes) lose_track();
        };
        auto const add_span = [&](std::string_view from, std::string_view to) {
            if (from < to_ && (to.empty() || from_ < to)) lose_track();
        };
        try {
            batch.for_each(add_key, add_key, add_span);
            staging::for_each_staged_range(batch, add_span);
        } catch (std::exception const&) {
            lose_track();
        }
    }

    void lose_track() noexcept { is_complete_ = false; }

    /// Returns the keys since the last call, with repetitions, or nothing if any key may have changed.
    std::optional<std::vector<std::string>> take() {
        std::vector<std::string> keys = std::exchange(keys_, {});
        bytes_ = 0;
        if (!std::exchange(is_complete_, true)) return std::nullopt;
        return keys;
    }

private:
    static constexpr std::size_t most_bytes = std::size_t{8} << 20;

    std::string const from_, to_;
    std::vector<std::string> keys_;
    std::size_t bytes_ = 0;
    bool is_complete_ = true;
};

}  // namespace phantomdb::mvcc
