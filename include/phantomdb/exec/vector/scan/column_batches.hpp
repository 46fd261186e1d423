/// @file Defines what typed and run-time scans both do with the batches of a `column_cursor`.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>
#include <phantomdb/table/table_access.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::exec {

/// Passes on stored rows, and restores those that are split. Each of these goes alone, because it may be large.
inline flow_signal pass_restored(sql_view const& view, std::span<storage::slice const> rows,
                                 codec::wanted_values wanted, stored_row_sink pass) {
    while (!rows.empty()) {
        auto const is_split = [](storage::slice const& row) { return codec::looks_split(row.value); };
        auto const plain = static_cast<std::size_t>(std::ranges::find_if(rows, is_split) - rows.begin());
        if (plain != 0 && pass(rows.first(plain)) == flow_signal::stop) return flow_signal::stop;
        if (plain == rows.size()) break;
        storage::stored_value whole{rows[plain].value};
        view.join(rows[plain].key, whole, wanted);
        storage::slice const restored{rows[plain].key, whole.value};
        if (pass({&restored, 1}) == flow_signal::stop) return flow_signal::stop;
        rows = rows.subspan(plain + 1);
    }
    return flow_signal::more;
}

inline simd::row_mask mask_of_present_rows(storage::column_batch const& batch) {
    simd::row_mask mask;
    mask.fill(UINT64_MAX);
    for (std::uint16_t const row : batch.removed) mask[row / 64] &= ~(std::uint64_t{1} << row % 64);
    return mask;
}

/// Returns the rows of a batch that count, as a chunk without columns.
inline chunk present_rows(storage::column_batch const& batch, std::vector<std::uint16_t>& selection) {
    if (batch.removed.empty()) return {{}, nullptr, batch.count};
    selection.resize(chunk_capacity);
    return {{}, selection.data(), simd::select_masked(mask_of_present_rows(batch), batch.count, selection.data())};
}

}  // namespace phantomdb::exec
