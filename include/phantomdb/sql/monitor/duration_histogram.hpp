/// @file Defines `duration_histogram`: durations from a microsecond to two hours, in ten buckets for each power of ten.
#pragma once

#include <phantomdb/sql/monitor/moments.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

namespace phantomdb::sql::monitor {

/// A plain value.
struct duration_histogram {
    /// Upper ends, inclusive; the last bucket also takes all that is longer. Renard's series R10 has the round numbers that Prometheus shows.
    static constexpr std::array<std::int64_t, 100> bounds_ns = [] {
        constexpr std::int64_t steps[] = {1000, 1250, 1600, 2000, 2500, 3150, 4000, 5000, 6300, 8000};
        std::array<std::int64_t, 100> bounds{};
        for (std::size_t i = 0; i < bounds.size(); ++i) bounds[i] = i < 10 ? steps[i] : bounds[i - 10] * 10;
        return bounds;
    }();

    std::uint64_t count = 0;
    std::int64_t sum_ns = 0;
    std::array<std::uint64_t, bounds_ns.size()> buckets{};

    /// Searches from the bucket `guess` on.
    static std::size_t bucket_of(std::int64_t ns, std::size_t guess) {
        while (guess + 1 < bounds_ns.size() && ns > bounds_ns[guess]) ++guess;
        while (guess > 0 && ns <= bounds_ns[guess - 1]) --guess;
        return guess;
    }
    void add(std::int64_t ns, std::size_t bucket) {
        ++count;
        sum_ns += ns;
        ++buckets[bucket];
    }
    /// Adds what one histogram has counted between two of its states.
    void add_growth(duration_histogram const& before, duration_histogram const& after) {
        count += after.count - before.count;
        sum_ns += after.sum_ns - before.sum_ns;
        for (std::size_t i = 0; i < buckets.size(); ++i) buckets[i] += after.buckets[i] - before.buckets[i];
    }

    /// Interpolated within its bucket, so off by 28 % at most. `share` is in (0, 1]. Nothing if there are no durations.
    std::optional<double> percentile_ms(double share) const {
        double rank = share * static_cast<double>(count);
        for (std::size_t i = 0; count > 0 && i < buckets.size(); ++i) {
            double const here = static_cast<double>(buckets[i]), low = i == 0 ? 0 : as_ms(bounds_ns[i - 1]);
            if (rank <= here) return low + (as_ms(bounds_ns[i]) - low) * rank / here;
            rank -= here;
        }
        return std::nullopt;
    }
};

}  // namespace phantomdb::sql::monitor
