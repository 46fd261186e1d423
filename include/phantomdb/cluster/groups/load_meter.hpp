/// @file Defines `load_meter`, which counts the commits and reads of a group's leader, and keeps a sample of their keys.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Each sample stands for the same number of operations.
struct sampled_operations {
    std::uint64_t count = 0;
    /// These are some keys of tables and indexes of each sampled operation. The oldest operation comes first.
    std::vector<std::vector<std::string>> samples;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & count & samples;
    }
};

/// It is thread-safe. An operation that is not sampled costs one atomic addition.
class operation_sampler {
public:
    /// Counts an operation. If it is sampled, this calls `list_keys(add)`, which calls `add(key)` for its keys.
    template <class ListKeys>
    void count(ListKeys const& list_keys) {
        std::uint64_t const number = count_.fetch_add(1, std::memory_order_relaxed);
        // The bits are spread, so that the sample does not follow a rhythm of the workload.
        constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15;
        std::uint64_t const rank = number * odd_factor;
        if (rank > greatest_rank_.load(std::memory_order_relaxed)) return;
        std::vector<std::string> keys;
        list_keys([&](std::string_view key) {
            if (is_placeable(key) && keys.size() < most_keys) keys.emplace_back(key.substr(0, most_key_bytes));
        });
        std::lock_guard const hold(mutex_);
        samples_.emplace_back(rank, std::move(keys));
        if (samples_.size() < most_samples) return;
        greatest_rank_ = greatest_rank_ / 2;
        std::erase_if(samples_, [&](auto const& sample) { return sample.first > greatest_rank_; });
    }

    /// Returns the operations since the last call.
    sampled_operations take() {
        std::lock_guard const hold(mutex_);
        sampled_operations taken{count_.exchange(0), {}};
        for (auto& [rank, keys] : std::exchange(samples_, {})) taken.samples.push_back(std::move(keys));
        // The next period probably has about as many operations.
        greatest_rank_ = ~std::uint64_t{0} / (1 + taken.count / (2 * most_samples));
        return taken;
    }

private:
    static constexpr std::size_t most_samples = 256, most_keys = 48, most_key_bytes = 128;

    std::atomic<std::uint64_t> count_{0}, greatest_rank_{~std::uint64_t{0}};
    std::mutex mutex_;
    std::vector<std::pair<std::uint64_t, std::vector<std::string>>> samples_;
};

/// A replica owns one.
struct load_meter {
    operation_sampler commits, reads;

    /// The commits of a mover do not count as load on the keys that they copy or erase.
    void count_commit(std::string_view batch_bytes) {
        commits.count([&](auto const& add) {
            auto const batch = storage::write_batch::from_bytes(std::string(batch_bytes));
            if (has_kind(batch.first_key(), group_key_kind::move_token)) return;
            auto const on_key = [&](std::string_view key, auto&&...) { add(key); };
            batch.for_each(on_key, on_key, on_key);
        });
    }
};

}  // namespace phantomdb::cluster
