#include <phantomdb/sql/statistics/column_condition.hpp>
#include <phantomdb/table/table_access.hpp>
#include <phantomdb/value/array.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// The sum of `measure` over the listed values that are not null. For a long list it is scaled up from some of them.
template <class Measure>
double sum_over_list(column_condition const& condition, parameter_values parameters, Measure const& measure) {
    constexpr std::size_t most_probes = 32;
    std::optional<array_value> array;
    if (condition.in_array) {
        nullable_datum const whole = condition.values.front().get(parameters);
        if (whole.null) return 0;
        array.emplace(whole.value.t);
    }
    std::size_t const count = array ? array->size() : condition.values.size(), probes = std::min(count, most_probes);
    double sum = 0;
    for (std::size_t i = 0; i < probes; ++i) {
        std::size_t const at = i * count / probes;
        nullable_datum const cell = array ? (*array)[at] : condition.values[at].get(parameters);
        if (!cell.null) sum += measure(cell.value);
    }
    return count == probes ? sum : sum * static_cast<double>(count) / most_probes;
}

/// The conditions in the order of the index's columns: single values, then any one condition. Empty if they do not fit so.
std::vector<column_condition const*> along_index(schema::table_layout::index const& index,
                                                 std::span<column_condition const> conditions) {
    if (index.hashed || index.partial || index.parts.size() < conditions.size()) return {};
    std::vector<column_condition const*> order;
    for (schema::key_part const& part : std::span(index.parts).first(conditions.size())) {
        auto const condition = std::ranges::find(conditions, part.column, &column_condition::column);
        if (condition == conditions.end() || (part.type == type_id::jsonb && part.order.documents_by_bytes)) return {};
        if (!order.empty() && (order.back()->values.size() != 1 || order.back()->in_array)) return {};
        order.push_back(&*condition);
    }
    return order;
}

/// Takes the nulls of the column after `equal` out of a span with an open end.
void exclude_nulls(exec::key_span& span, schema::table_layout::index const& index,
                   std::vector<nullable_datum> const& equal) {
    if (span.empty || index.primary) return;
    std::string nulls;
    schema::append_id(nulls, index.id);
    for (std::size_t i = 0; i <= equal.size(); ++i)
        codec::append_key(nulls, index.parts[i].type, i < equal.size() ? equal[i] : nullable_datum{},
                          index.parts[i].order);
    if (index.parts[equal.size()].order.nulls_first) {
        exec::detail::to_prefix_end(nulls);
        span.from = std::max(span.from, nulls);
    } else {
        span.to = std::min(span.to, nulls);
    }
    span.empty = span.from >= span.to;
}

double keys_in_span(exec::sql_view const& view, exec::key_span const& span) {
    return span.empty ? 0 : span.exact ? 1 : static_cast<double>(view.estimate(span.from, span.to));
}

}  // namespace

bool column_condition::has_parameters() const {
    auto const is_parameter = [](compared_value const& operand) { return operand.parameter != query::none; };
    return std::ranges::any_of(values, is_parameter) || (lower && is_parameter(*lower)) ||
           (upper && is_parameter(*upper));
}

double column_condition::share(column_statistics const& statistics, parameter_values parameters) const {
    double const all = 1 - statistics.null_share;
    if (!is_range())
        return std::min(
            all, sum_over_list(*this, parameters, [&](datum const& cell) { return statistics.share_equal(cell); }));
    if ((lower && lower->get(parameters).null) || (upper && upper->get(parameters).null)) return 0;
    double const begin = lower ? statistics.share_below(lower->get(parameters).value, !lower_inclusive) : 0;
    double const end = upper ? statistics.share_below(upper->get(parameters).value, upper_inclusive) : all;
    return std::max(0.0, end - begin);
}

std::optional<double> count_in_index(schema::table_layout const& layout, exec::sql_view const& view,
                                     std::span<column_condition const> conditions, parameter_values parameters) {
    for (auto const& index : layout.indexes) {
        auto const order = along_index(index, conditions);
        if (order.empty()) continue;
        std::vector<nullable_datum> equal;
        for (std::size_t i = 0; i + 1 < order.size(); ++i) equal.push_back(order[i]->values.front().get(parameters));
        column_condition const& last = *order.back();
        if (!last.is_range()) equal.emplace_back();
        exec::scan_bounds bounds{equal, {}, {}, last.lower_inclusive, last.upper_inclusive};
        if (!last.is_range()) {
            return sum_over_list(last, parameters, [&](datum const& cell) {
                equal.back() = cell;
                return keys_in_span(view, exec::make_key_span(layout, index, bounds));
            });
        }
        if (last.lower) bounds.lower = last.lower->get(parameters);
        if (last.upper) bounds.upper = last.upper->get(parameters);
        exec::key_span span = exec::make_key_span(layout, index, bounds);
        exclude_nulls(span, index, equal);
        return keys_in_span(view, span);
    }
    return std::nullopt;
}

double assumed_share::deviation(parameter_values parameters) const {
    double const now = std::max(condition.share(*statistics, parameters), least_share);
    double const then = std::max(share, least_share);
    return std::max(now / then, then / now);
}

}  // namespace phantomdb::sql
