/// @file Maps the key of an exclusion constraint to interval locks.
///
///     prefix   index ID · hash of the values that are compared with `=`
///     bound    01 below all values · 02, then a value · 03 above all values
///
/// The first key with `&&`, `-|-` or `~=` supplies the bounds. Without one, the whole prefix is locked.
#pragma once

#include <phantomdb/mvcc/interval_set.hpp>
#include <phantomdb/table/constraints/exclusion.hpp>
#include <phantomdb/value/packed/network.hpp>
#include <phantomdb/value/packed/range.hpp>
#include <phantomdb/value/packed/shapes.hpp>

#include <algorithm>
#include <cmath>

namespace phantomdb::exec {

namespace {

class exclusion_intervals {
public:
    explicit exclusion_intervals(std::string prefix) : prefix_(std::move(prefix)) {}

    void add_everything() { add(lowest, highest); }

    void add_value(std::string_view name, type_id type, datum cell) {
        if (is_range(type) || is_multirange(type)) return add_ranges(name, packed::range_set(cell.t));
        if (is_array(type)) return add_elements(array_value(cell.t));
        if (type == type_id::inet || type == type_id::cidr) return add_network(packed::ip_address::of(cell.t));
        if (type == type_id::point) {
            double const x = packed::plane_point::of(cell.t).x;
            add_extent(x, x);
        } else if (type == type_id::box) {
            auto const box = packed::plane_box::of(cell.t);
            add_extent(box.low.x, box.high.x);
        } else if (type == type_id::circle) {
            auto const circle = packed::plane_circle::of(cell.t);
            add_extent(circle.center.x - circle.radius, circle.center.x + circle.radius);
        } else {
            add_everything();
        }
    }

    std::vector<std::string> keys;

private:
    static constexpr char const *lowest = "\1", *finite = "\2", *highest = "\3";

    void add(std::string_view from, std::string_view to) {
        check_cancelled();
        keys.push_back(mvcc::lock_interval{from, to}.key(prefix_));
    }
    void add_closed(std::string const& first, std::string const& last) { add(first, last + '\0'); }

    static std::string bound_of(type_id type, datum cell) {
        std::string bound = finite;
        codec::append_key(bound, type, cell, {.never_null = true});
        return bound;
    }

    void add_ranges(std::string_view name, packed::range_set const& set) {
        auto const cut = [&](packed::range_bound const& bound) -> std::string {
            if (!bound.is_finite()) return bound.side == packed::edge::before_all ? lowest : highest;
            return bound_of(set.subtype, bound.at) + static_cast<char>(bound.side);
        };
        if (name == "&&") {
            for (packed::range_span const& span : set.spans) add(cut(span.lower), cut(span.upper));
        } else if (!set.empty()) {
            for (packed::range_bound const& bound : {set.lower(), set.upper()}) {
                if (bound.is_finite()) add_closed(cut(bound), cut(bound));
            }
        }
    }

    void add_elements(array_value const& array) {
        for (std::size_t i = 0; i < array.size(); ++i) {
            if (array[i].null) continue;
            std::string const bound = bound_of(array.element_type(), array[i].value);
            add_closed(bound, bound);
        }
        std::ranges::sort(keys);
    }

    void add_network(packed::ip_address const& address) {
        auto const bound = [&](uint128 number) {
            return finite + address.with_number(number).with_mask(address.width).bytes();
        };
        add_closed(bound(address.network().number), bound(address.number | address.host_mask()));
    }

    /// The margin exceeds the tolerance and the rounding errors of the geometric operators.
    void add_extent(double left, double right) {
        double const margin = 2e-6 + (std::abs(left) + std::abs(right)) * 1e-12;
        if (!std::isfinite(margin)) return add_everything();
        add_closed(bound_of(type_id::float8, datum{left - margin}), bound_of(type_id::float8, datum{right + margin}));
    }

    std::string prefix_;
};

}  // namespace

std::vector<std::string> exclusion_locks(index_reference target, exclusion_key const& key) {
    if (!key.entry_prefix.empty()) return {key.entry_prefix};
    auto const& operators = target.descriptor().exclusion_operators;
    std::string prefix;
    schema::append_id(prefix, target.index.id);
    std::optional<std::size_t> bounded;
    for (std::size_t k = 0; k < operators.size(); ++k) {
        if (operators[k] == "=") codec::append_key(prefix, key.values[k].type().id, key.values[k].get());
        else if (operators[k] != "<>" && !bounded) bounded = k;
    }
    schema::insert_hash(prefix, schema::id_bytes);
    exclusion_intervals intervals(prefix.substr(0, schema::id_bytes + sizeof(std::uint64_t)));
    if (bounded)
        intervals.add_value(operators[*bounded], key.values[*bounded].type().id, key.values[*bounded].get().value);
    else intervals.add_everything();
    return std::move(intervals.keys);
}

}  // namespace phantomdb::exec
