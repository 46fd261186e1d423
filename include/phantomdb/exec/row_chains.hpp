/// @file Defines `row_chains`: the rows of each group, in the order in which they came.
#pragma once

#include <cstdint>
#include <vector>

namespace phantomdb::exec {

/// Rows and groups are numbered from 0 without gaps. `add` all rows, then `settle`, then follow the chains.
class row_chains {
public:
    static constexpr std::uint32_t end = 0xffffffffu;

    /// The next row, which belongs to no group.
    void add() { next_.push_back(end); }
    /// The next row, of `group`, which may be the first group that was not there yet.
    void add(std::uint32_t group);
    /// Chains grow at their front; this turns them.
    void settle();

    std::uint32_t first(std::uint32_t group) const { return first_[group]; }
    std::uint32_t next(std::uint32_t row) const { return next_[row]; }

private:
    std::vector<std::uint32_t> first_, next_;
};

}  // namespace phantomdb::exec
