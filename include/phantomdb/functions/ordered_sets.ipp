/// @file Defines mode and the percentiles, over an array with the values of a group.
#pragma once

#include <phantomdb/functions/collation_key.hpp>
#include <phantomdb/functions/records.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cmath>

namespace phantomdb::exec::functions {
namespace {

/// The values of a group without NULLs, in order. Each has a key that is compared in its place.
struct sorted_group {
    struct member {
        datum key, value;
    };
    type_id key_type;
    std::vector<member> members;

    /// With an empty key recipe, the values are their own keys.
    sorted_group(call_context& context, call_arguments const& in, std::string_view recipe)
        : key_type(recipe.empty() ? element_of(in.type(0).id) : type_id::bytea) {
        array_value const group(in[0].value.t);
        for (std::size_t i = 0; i < group.size(); ++i) {
            nullable_datum const cell = group[i];
            if (cell.null) continue;
            datum key = cell.value;
            if (!recipe.empty())
                key = datum{context.memory.copy(collation_key(context.memory, group.element_type(), key, recipe))};
            members.push_back({key, cell.value});
        }
        std::sort(members.begin(), members.end(), [&](member const& a, member const& b) {
            context.check_cancelled();
            return compare(key_type, a.key, b.key) < 0;
        });
        if (in[1].value.i != 0) std::reverse(members.begin(), members.end());
    }
    std::size_t size() const { return members.size(); }
    datum operator[](std::size_t i) const { return members[i].value; }
    bool are_equal(std::size_t i, std::size_t k) const { return equals(key_type, members[i].key, members[k].key); }
};

/// `pick(values, fraction)` for the call's fraction, or for each of an array.
template <class Pick>
nullable_datum percentiles_by(call_context& context, call_arguments const& in, std::string_view recipe, Pick pick) {
    sorted_group const values(context, in, recipe);
    if (values.size() == 0) return {};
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
    sorted_group const values(context, in, in[2].value.t);
    nullable_datum mode;
    std::size_t longest = 0;
    for (std::size_t first = 0, end = 0; first < values.size(); first = end) {
        while (end < values.size() && values.are_equal(first, end)) ++end;
        if (end - first <= longest) continue;
        longest = end - first;
        mode = values[first];
    }
    return mode;
}

nullable_datum percentile_disc(call_context& context, call_arguments const& in) {
    return percentiles_by(context, in, in[3].value.t, [](sorted_group const& values, double fraction) {
        auto const rank = static_cast<std::size_t>(std::ceil(fraction * static_cast<double>(values.size())));
        return values[rank == 0 ? 0 : rank - 1];
    });
}

nullable_datum percentile_cont(call_context& context, call_arguments const& in) {
    return percentiles_by(context, in, {}, [&](sorted_group const& values, double fraction) -> datum {
        double const place = fraction * static_cast<double>(values.size() - 1), share = place - std::floor(place);
        datum const low = values[static_cast<std::size_t>(place)];
        if (share == 0) return low;
        datum const high = values[static_cast<std::size_t>(place) + 1];
        if (element_of(in.type(0).id) == type_id::interval) return low.v + (high.v - low.v) * share;
        return low.d + (high.d - low.d) * share;
    });
}

}  // namespace phantomdb::exec::functions
