#pragma once

#include <phantomdb/exec/vector/scan/scan_filter.hpp>

#include <utility>

namespace phantomdb::exec {

flow_signal scan_filter::run(dynamic_context& context, chunk_sink sink) {
    return scan.run(context, [&](chunk& unit) {
        if (!narrow(context, unit)) return chunk_flow::keep_if(context, unit, predicate, sink);
        if (unit.count == 0) return flow_signal::more;
        columns.finish(unit);
        return sink(unit);
    });
}

bool scan_filter::narrow(dynamic_context& context, chunk& unit) {
    auto const* const all_rows = unit.selection;
    std::size_t const count = unit.count;
    try {
        if (columns.has_stored_vectors()) {
            narrow_vectors(context, unit);
        } else {
            predicate.narrow(context, unit, [&](std::size_t number) {
                columns.decode(unit, conditions[number].positions);
                return false;
            });
        }
        return true;
    } catch (error const& wrong) {
        if (!chunk_flow::is_of_one_row(wrong)) throw;
    }
    unit.selection = all_rows;
    unit.count = count;
    columns.start_over(unit);
    return false;
}

/// Neighboring tests on stored codes share one mask, which is applied to the selection after the last of them.
void scan_filter::narrow_vectors(dynamic_context& context, chunk& unit) {
    simd::row_mask mask;
    bool has_mask = false;
    auto const apply_mask = [&] {
        if (!std::exchange(has_mask, false)) return;
        selection.resize(chunk_capacity);
        std::size_t const kept = unit.selection == nullptr ? simd::select_masked(mask, unit.count, selection.data())
                                                           : select_if(unit, selection.data(), [&](std::size_t row) {
                                                                 return (mask[row / 64] >> row % 64 & 1) != 0;
                                                             });
        if (kept != unit.count) unit.selection = selection.data();
        unit.count = kept;
    };
    predicate.narrow(context, unit, [&](std::size_t number) {
        condition& next = conditions[number];
        if (next.constant != nullptr) {
            if (!std::exchange(has_mask, true)) mask.fill(UINT64_MAX);
            // The constant may fail, so it is not computed once no row is left.
            if (mask == simd::row_mask{}) return true;
            column_vector const constant = next.constant->evaluate(context, unit);
            if (constant.stride == 0 && columns.restrict(next.positions.front(), next.comparison, constant, mask))
                return true;
        }
        apply_mask();
        if (unit.count != 0) columns.decode(unit, next.positions);
        return unit.count == 0;
    });
    apply_mask();
}

}  // namespace phantomdb::exec
