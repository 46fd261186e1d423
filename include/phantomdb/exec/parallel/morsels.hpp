/// @file Defines `morsel_cutter`, which divides a range of keys by the store's estimates, without reading rows.
#pragma once

#include <phantomdb/table/table_access.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Belongs to one pipeline. Any division gives the right rows, so it keeps the last one while the range and its size stay
/// about the same.
class morsel_cutter {
public:
    /// No morsel begins between two keys that are equal in their first `prefix_bytes`.
    explicit morsel_cutter(std::size_t prefix_bytes) : prefix_bytes_(prefix_bytes) {}

    /// Returns ranges that ascend and cover `span`. With `is_forced`, even a few rows make several morsels.
    std::vector<key_span> const& cut(sql_view const& view, key_span const& span, std::size_t threads, bool is_forced);

private:
    void divide(sql_view const& view, std::string from, std::string to, std::uint64_t rows);

    std::size_t prefix_bytes_, steps_left_ = 0;
    std::uint64_t total_rows_ = 0, most_rows_ = 0;
    std::vector<std::string> cuts_;
    std::vector<key_span> morsels_;
};

}  // namespace phantomdb::exec
