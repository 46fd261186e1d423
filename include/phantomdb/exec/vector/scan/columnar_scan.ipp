#pragma once

#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/vector/scan/column_batches.hpp>
#include <phantomdb/exec/vector/scan/column_decoder.hpp>
#include <phantomdb/exec/vector/scan/columnar_scan.hpp>
#include <phantomdb/schema/engine_records.hpp>

#include <ranges>

namespace phantomdb::exec {

flow_signal columnar_scan::run(dynamic_context& context, chunk_sink sink) {
    sql_view const& view = context.shared.view;
    schema::table_layout const& layout = reader.layout();
    scan_bounds const where = morsel != nullptr ? scan_bounds() : bounds.evaluate(context);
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

    key_span const span = morsel != nullptr ? *morsel : is_whole_table ? whole_table(layout) : reader.span_of(where);
    std::unique_ptr<storage::column_cursor> cursor;
    if (auto shape = span.empty || span.exact ? std::nullopt : schema::column_shape_of(layout.table.get()))
        cursor = view.columns({span.from, span.to, *std::move(shape), keeps_order});
    flow_signal signal = flow_signal::more;
    if (cursor == nullptr) {
        signal = morsel != nullptr ? reader.read_span(view, span, pass_rows) : reader.read(view, where, pass_rows);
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
