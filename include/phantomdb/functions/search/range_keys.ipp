/// @file Defines the operator classes of ranges and multiranges. Each range of a value has a key:
///
///     class          01 empty, without bounds · 02 no lower bound · 03 no upper bound · 04 + n shorter than 4^n
///     lower, upper   01 below all values · 02, the key of the value and its `edge` · 03 above all values
///
/// The length is the difference between the leading bytes of the two values' keys, so every subtype has one. A range
/// that reaches a value begins at most its class's length before it. A search thus reads one key range for each class.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/packed/range.hpp>

#include <algorithm>

namespace phantomdb::search {

namespace {

constexpr char empty_range_class = 1, no_lower_class = 2, no_upper_class = 3, first_length_class = 4;
constexpr char lowest_bound = 1, finite_bound = 2, highest_bound = 3;

/// Selects the ranges whose bounds have keys in these intervals.
struct bound_limits {
    key_interval lower{}, upper{};
};

class range_key_format {
public:
    /// A query does not know the subtype of a user's range, so its numbers all have the widest format.
    range_key_format(type_id column, type_id subtype) : type_(is_user_range(column) ? subtype : subtype_of(column)) {
        if (is_user_range(column) && is_integer(subtype)) type_ = type_id::int8;
        if (type_ == type_id::float4) type_ = type_id::float8;
        if (facts(type_).width != 0 && type_ != type_id::numeric) position_bytes_ = facts(type_).width;
    }

    std::string bound_key(packed::range_bound const& bound) const {
        if (!bound.is_finite()) return {bound.side == packed::edge::before_all ? lowest_bound : highest_bound};
        std::string key{finite_bound};
        codec::append_key(key, type_, bound.at, {.never_null = true});
        key += static_cast<char>(bound.side);
        return key;
    }

    std::string key(packed::range_span const& span) const {
        std::string const lower = bound_key(span.lower), upper = bound_key(span.upper);
        if (!span.lower.is_finite()) return no_lower_class + lower + upper;
        if (!span.upper.is_finite()) return no_upper_class + lower + upper;
        char length_class = first_length_class;
        for (uint128 length = position(upper) - position(lower); length != 0; length >>= 2) ++length_class;
        return length_class + lower + upper;
    }

    /// Returns the query for the ranges within any of the limits.
    key_query query(std::vector<bound_limits> choices, bool includes_empty = false) const {
        std::vector<key_interval> intervals;
        intervals.reserve(choices.size() * (first_length_class + 4 * position_bytes_));
        if (includes_empty) intervals.push_back({{empty_range_class}, {no_lower_class}});
        for (bound_limits const& limits : choices) add_intervals(limits, intervals);
        return keys_within(std::move(intervals), [type = type_, all = std::move(choices)](std::string_view key) {
            if (key[0] == empty_range_class) return true;
            std::string_view upper = key.substr(2);
            if (key[1] == finite_bound) {
                codec::skip_key(upper, type, {.never_null = true});
                upper.remove_prefix(sizeof(packed::edge));
            }
            return std::ranges::any_of(all, [&](bound_limits const& limits) {
                return limits.upper.contains(upper) && limits.lower.contains(key.substr(1));
            });
        });
    }

private:
    /// Returns a number that does not decrease as a finite bound grows.
    uint128 position(std::string_view bound) const {
        std::string_view const leading = bound.substr(1, std::min(position_bytes_, bound.size() - 2));
        return packed::number_of<uint128>(leading) << 8 * (position_bytes_ - leading.size());
    }

    void add_intervals(bound_limits const& limits, std::vector<key_interval>& intervals) const {
        auto const add = [&](std::string const& prefix, std::string const& from, std::string const& to) {
            intervals.push_back({prefix + from, to.empty() ? codec::prefix_end(prefix) : prefix + to});
        };
        auto const& [lower, upper] = limits;
        if (lower.contains({&lowest_bound, 1})) add({no_lower_class, lowest_bound}, upper.from, upper.to);
        if (upper.contains({&highest_bound, 1})) add({no_upper_class}, lower.from, lower.to);
        if (upper.from >= std::string{highest_bound}) return;
        uint128 const reach = upper.from.size() > 1 ? position(upper.from) : 0;
        uint128 longest = 0;
        for (std::size_t n = 0; n <= 4 * position_bytes_; ++n, longest = longest << 2 | 3) {
            std::string const start =
                finite_bound + packed::bytes_of(reach - std::min(reach, longest), position_bytes_);
            add({static_cast<char>(first_length_class + n)}, std::max(start, lower.from),
                lower.to.empty() ? upper.to : lower.to);
        }
    }

    type_id type_;
    std::size_t position_bytes_ = 12;
};

/// Returns the limits of the ranges for which `range name operand` holds. The operand is given by its bounds' keys.
std::vector<bound_limits> limits_of_operator(std::string_view name, std::string const& lower,
                                             std::string const& upper) {
    std::string const above_lower = codec::prefix_end(lower), above_upper = codec::prefix_end(upper);
    if (name == "&&") return {{.lower = {.to = upper}, .upper = {.from = above_lower}}};
    if (name == "@>") return {{.lower = {.to = above_lower}, .upper = {.from = upper}}};
    if (name == "<@") return {{.lower = {.from = lower}, .upper = {.to = above_upper}}};
    if (name == "<<") return {{.upper = {.to = above_lower}}};
    if (name == ">>") return {{.lower = {.from = upper}}};
    if (name == "&<") return {{.upper = {.to = above_upper}}};
    if (name == "&>") return {{.lower = {.from = lower}}};
    PHANTOMDB_ASSERT(name == "-|-");
    return {{.upper = {lower, above_lower}}, {.lower = {upper, above_upper}}};
}

key_query ranges_with_element(key_predicate const& predicate) {
    range_key_format const format(predicate.column_type, predicate.operand_type);
    return format.query(limits_of_operator("@>", format.bound_key({packed::edge::before, predicate.operand}),
                                           format.bound_key({packed::edge::after, predicate.operand})));
}

}  // namespace

void range_keys(type_id type, datum value, key_sink sink) {
    packed::range_set const set(value.t);
    if (set.empty()) return sink({&empty_range_class, 1}, 0);
    range_key_format const format(type, set.subtype);
    for (packed::range_span const& span : set.spans) sink(format.key(span), 0);
}

key_query range_query(key_predicate const& predicate) {
    if (!is_range(predicate.operand_type) && !is_multirange(predicate.operand_type))
        return ranges_with_element(predicate);
    std::string_view const name = predicate.name;
    packed::range_set const operand(predicate.operand.t);
    if (operand.empty()) {
        if (name == "=" || name == "<@") return key_query::key({empty_range_class});
        return name == "@>" ? key_query::everything() : key_query::nothing();
    }
    range_key_format const format(predicate.column_type, operand.subtype);
    std::size_t const count = operand.spans.size();
    bool const is_single = is_range(predicate.column_type);
    auto const limits_of_spans = [&](std::size_t first, std::size_t end) {
        return limits_of_operator(name, format.bound_key(operand.spans[first].lower),
                                  format.bound_key(operand.spans[end - 1].upper));
    };
    if (name == "=") return exact_if(is_single && count == 1, key_query::key(format.key(operand.spans[0])));
    if (name == "@>" && !is_single) return exact_if(count == 1, format.query(limits_of_spans(0, 1)));
    if (name != "&&" && name != "<@") return exact_if(is_single, format.query(limits_of_spans(0, count)));

    // The neighboring ranges of a large operand are searched together.
    constexpr std::size_t max_groups = 32;
    std::size_t const group_size = (count + max_groups - 1) / max_groups;
    std::vector<bound_limits> choices;
    for (std::size_t first = 0; first < count; first += group_size)
        choices.push_back(limits_of_spans(first, std::min(first + group_size, count)).front());
    return exact_if(group_size == 1 && (is_single || name == "&&"), format.query(std::move(choices), name == "<@"));
}

}  // namespace phantomdb::search
