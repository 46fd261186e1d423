#pragma once

#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/vector/scan/column_decoder.hpp>
#include <phantomdb/exec/vector/scan/columnar_scan.hpp>
#include <phantomdb/schema/engine_records.hpp>

#include <algorithm>
#include <ranges>

namespace phantomdb::exec {

namespace {

/// Passes on stored rows, and restores those that are split. Each of these goes alone, because it may be large.
flow_signal pass_restored(sql_view const& view, std::span<storage::slice const> rows, codec::wanted_values wanted,
                          stored_row_sink pass) {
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

/// Returns the rows of a batch that count, as a chunk without columns.
chunk present_rows(storage::column_batch const& batch, std::vector<std::uint16_t>& selection) {
    if (batch.removed.empty()) return {{}, nullptr, batch.count};
    simd::row_mask mask;
    mask.fill(UINT64_MAX);
    for (std::uint16_t const row : batch.removed) mask[row / 64] &= ~(std::uint64_t{1} << row % 64);
    selection.resize(chunk_capacity);
    return {{}, selection.data(), simd::select_masked(mask, batch.count, selection.data())};
}

}  // namespace

flow_signal columnar_scan::run(dynamic_context& context, chunk_sink sink) {
    sql_view const& view = context.shared.view;
    schema::table_layout const& layout = reader.layout();
    scan_bounds const where = bounds.evaluate(context);
    scan_counter<dynamic_context> counter;
    auto const counted = [&](std::size_t count, auto const& pass) {
        return counter.pass(std::views::iota(std::size_t{0}, count), [&] {
            context.call.check_cancelled();
            context.call.memory.reset();
            return pass();
        });
    };
    auto const pass_rows = [&](std::span<storage::slice const> stored) {
        return counted(stored.size(), [&] { return rows.pass(context, layout, stored, sink); });
    };

    key_span const span = is_whole_table ? whole_table(layout) : reader.span_of(where);
    std::unique_ptr<storage::column_cursor> cursor;
    if (!span.empty && !span.exact)
        cursor = view.columns({span.from, span.to, *schema::column_shape_of(layout.table.get()), keeps_order});
    flow_signal signal = flow_signal::more;
    if (cursor == nullptr) {
        signal = reader.read(view, where, pass_rows);
    } else {
        column_decoder decoder(*cursor, layout);
        std::vector<std::uint16_t> selection;
        for (storage::column_batch batch; signal == flow_signal::more && cursor->next(batch);) {
            if (!batch.rows.empty()) {
                signal = pass_restored(view, batch.rows, reader.wanted(), pass_rows);
                continue;
            }
            decoder.begin(batch);
            chunk const present = present_rows(batch, selection);
            signal = counted(present.count, [&] { return rows.pass(context, decoder, present, sink); });
        }
    }
    counter.end(context, reader.counted_as());
    return signal;
}

}  // namespace phantomdb::exec
