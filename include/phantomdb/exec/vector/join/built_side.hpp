/// @file Defines `built_side`, the sealed right side of a hash join with the filters that are made from its keys.
#pragma once

#include <phantomdb/exec/vector/join/join_table.hpp>
#include <phantomdb/exec/vector/join/key_filter.hpp>

#include <algorithm>
#include <atomic>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Lives for one run of a join. Once it has its filters, several threads may probe it.
struct built_side {
    join_table const& table;
    bool has_filters = false;
    std::vector<key_filter> filters{};
    std::vector<std::pair<std::size_t, word_range>> ranges{};  ///< Each has the number of its key.
    std::vector<std::atomic<bool>> marks{};  ///< Threads that share a full or mirrored join note the matched rows here.

    void make_filters() {
        has_filters = true;
        column_store const& keys = table.keys();
        for (std::size_t k = 0; k < keys.width() && keys.size() != 0; ++k) {
            if (physical_of(keys.column(k).type.id) != physical::integer) continue;
            std::span const words(keys.column(k).words, keys.size());
            auto const [least, greatest] = std::ranges::minmax(words);
            ranges.emplace_back(k, word_range{least, greatest});
            if (!table.is_ranked()) filters.emplace_back(words, ranges.back().second, k);
        }
    }
};

}  // namespace phantomdb::exec
