/// @file Defines `probe_keys`, the left keys of a hash join, which are decoded before the other columns of a scan.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>

#include <utility>
#include <vector>

namespace phantomdb::exec {

struct probe_keys {
    chunk_flow::key_reader reader;
    late_columns columns;
    std::vector<std::size_t> read;  ///< The keys are computed from the columns at these positions.
    std::vector<int> positions;     ///< A key that is just a column has its position, and any other has -1.
    std::vector<std::uint16_t> selection{};

    /// The caller narrows the unit, and then calls `columns.finish`.
    std::span<column_vector const> evaluate(dynamic_context& context, chunk const& unit) {
        columns.decode(unit, read);
        return reader.evaluate(context, unit);
    }

    /// Prepares the keys for a right side that has spilled, and leaves the rows whose hash `may_match`.
    template <class MayMatch>
    void prepare_filtered(dynamic_context& context, chunk& unit, MayMatch const& may_match) {
        evaluate(context, unit);
        reader.hash(unit);
        selection.resize(chunk_capacity);
        unit.count = select_if(unit, selection.data(), [&, hashes = reader.keyed(unit).hashes](std::size_t row) {
            return may_match(hashes[row]);
        });
        unit.selection = selection.data();
        columns.finish(unit);
    }
};

}  // namespace phantomdb::exec
