/// @file Defines `row_buffer`, which keeps any number of rows in their order: those of a CTE, a cursor or a rewrite.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/spill/row_codec.hpp>
#include <phantomdb/storage/spill/record_buffer.hpp>

namespace phantomdb::exec {

/// `at` returns the input of a `row_decoder`.
class row_buffer : public storage::record_buffer {
public:
    row_buffer(std::vector<sql_type> const& types, storage::spill_account* account)
        : record_buffer(account), encoder_(types) {}

    template <class CellOf>
    void push_cells(CellOf const& cell_of) {
        append(encoder_.encode(cell_of));
    }
    void push(chunk_row row) {
        push_cells([row](std::size_t column) { return row.at(column); });
    }
    void push(std::span<nullable_datum const> cells) {
        push_cells([cells](std::size_t column) { return cells[column]; });
    }

private:
    row_encoder encoder_;
};

}  // namespace phantomdb::exec
