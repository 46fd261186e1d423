/// @file Defines `narrow_totals`, which adds a whole chunk to `count`, `sum` and `avg` with one update for each group.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/functions/aggregate.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// Says which state an aggregate has (functions/numeric_aggregates.hpp).
enum class total_kind : std::uint8_t { other, count, small_integer, integer, numeric };

total_kind total_kind_of(aggregate_id function);

/// The aggregates of one operator share it, so that `sum(x)` and `avg(x)` add their words only once.
class narrow_totals {
public:
    /// It must be called before each new selection of rows.
    void forget_rows() {
        has_counts_ = false;
        summed_.clear();
    }

    /// `work` lacks its inputs. Returns false, and adds nothing, if there are nulls or many groups, or if the argument
    /// is not narrow.
    bool add(total_kind kind, std::span<column_vector const> arguments, aggregate_rows const& work, std::size_t groups);

private:
    std::int64_t const* counts_of(aggregate_rows const& work, std::size_t groups);
    std::int64_t const* sums_of(std::int64_t const* words, aggregate_rows const& work, std::size_t groups);

    bool has_counts_ = false;
    std::vector<std::int64_t const*> summed_;
    std::vector<std::int64_t> counts_, sums_;  // `sums_` has an element for each group of each of `summed_`.
};

}  // namespace phantomdb::exec
