/// @file Defines mode and the percentiles, over an array with the values of a group.
#pragma once

#include <phantomdb/exec/functions/records.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cmath>

namespace phantomdb::exec::functions {
namespace {

/// Without NULLs.
std::vector<datum> sorted_group(call_context& context, call_arguments const& in) {
    array_value const group(in[0].value.t);
    std::vector<datum> values;
    for (std::size_t i = 0; i < group.size(); ++i) {
        if (nullable_datum const cell = group[i]; !cell.null) values.push_back(cell.value);
    }
    std::sort(values.begin(), values.end(), [&](datum const& a, datum const& b) {
        context.check_cancelled();
        return compare(group.element_type(), a, b) < 0;
    });
    if (in[1].value.i != 0) std::reverse(values.begin(), values.end());
    return values;
}

/// `pick(values, fraction)` for the call's fraction, or for each of an array.
template <class Pick>
nullable_datum percentiles_by(call_context& context, call_arguments const& in, Pick pick) {
    std::vector<datum> const values = sorted_group(context, in);
    if (values.empty()) return {};
    auto const percentile = [&](nullable_datum const& fraction) -> nullable_datum {
        if (fraction.null) return {};
        if (fraction.value.d >= 0 && fraction.value.d <= 1) return pick(values, fraction.value.d);
        throw error(
            errc::numeric_value_out_of_range,
            "percentile value " + to_text(sql_type{type_id::float8}, fraction.value) + " is not between 0 and 1");
    };
    if (!is_array(in.type(2).id)) return percentile(in[2]);
    array_value const fractions(in[2].value.t);
    array_builder results(element_of(in.type(0).id));
    for (std::size_t i = 0; i < fractions.size(); ++i) results.add(percentile(fractions[i]));
    return datum{context.memory.copy(results.take(fractions.shape()))};
}

}  // namespace

nullable_datum ordered_mode(call_context& context, call_arguments const& in) {
    std::vector<datum> const values = sorted_group(context, in);
    nullable_datum mode;
    std::size_t longest = 0;
    for (std::size_t first = 0, end = 0; first < values.size(); first = end) {
        while (end < values.size() && equals(element_of(in.type(0).id), values[first], values[end])) ++end;
        if (end - first <= longest) continue;
        longest = end - first;
        mode = values[first];
    }
    return mode;
}

nullable_datum percentile_disc(call_context& context, call_arguments const& in) {
    return percentiles_by(context, in, [](std::vector<datum> const& values, double fraction) {
        auto const rank = static_cast<std::size_t>(std::ceil(fraction * static_cast<double>(values.size())));
        return values[rank == 0 ? 0 : rank - 1];
    });
}

nullable_datum percentile_cont(call_context& context, call_arguments const& in) {
    return percentiles_by(context, in, [&](std::vector<datum> const& values, double fraction) -> datum {
        double const place = fraction * static_cast<double>(values.size() - 1), share = place - std::floor(place);
        datum const low = values[static_cast<std::size_t>(place)];
        if (share == 0) return low;
        datum const high = values[static_cast<std::size_t>(place) + 1];
        if (element_of(in.type(0).id) == type_id::interval) return low.v + (high.v - low.v) * share;
        return low.d + (high.d - low.d) * share;
    });
}

}  // namespace phantomdb::exec::functions
