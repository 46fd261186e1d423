/// @file Defines `pending_vector`, the entries of a columnar table that a run writer has not written yet.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/storage/columnar/group_builder.hpp>
#include <phantomdb/storage/lsm/block.hpp>

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::storage::lsm {

/// The shapes (codec/column_shape.hpp) of the tables whose rows are written as column groups.
using column_shapes = std::map<std::uint32_t, std::string>;

/// Owns copies of up to `columnar::vector_rows` entries. One thread at a time may use it.
class pending_vector {
public:
    void add(entry const& next, bool can_split) {
        entries_.push_back({memory_.copy(next.key), memory_.copy(next.value), next.lsn, next.erased});
        rows_.push_back(can_split ? entries_.back().value : std::string_view());
        regular_rows_ += can_split ? 1 : 0;
    }
    void clear() {
        entries_.clear();
        rows_.clear();
        memory_.reset();
        regular_rows_ = 0;
    }

    std::span<entry const> entries() const { return entries_; }
    /// An exception is empty.
    std::span<std::string_view const> rows() const { return rows_; }
    bool is_full() const { return entries_.size() == columnar::vector_rows; }

    /// A few rows, or mostly exceptions, are smaller and faster as ordinary blocks.
    bool suits_columns(std::size_t least_rows) const {
        return 2 * regular_rows_ >= entries_.size() && regular_rows_ >= least_rows;
    }

private:
    std::vector<entry> entries_;
    std::vector<std::string_view> rows_;
    std::size_t regular_rows_ = 0;
    arena memory_;
};

}  // namespace phantomdb::storage::lsm
