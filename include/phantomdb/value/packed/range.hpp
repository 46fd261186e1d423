/// @file Defines `range_set`, the value of ranges and multiranges alike: a range is a set of one span, or of none.
///
///     subtype   1 byte: `type_id`
///     spans     ascending, none empty, none touching another; for each the lower bound, then the upper:
///               1 byte `edge`; unless that is infinite, the value as `append_element` writes it, or its size in 4 bytes and its bytes
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/cast.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::packed {

/// A bound cuts the line of values: `[5` and `5)` just before 5, `(5` and `5]` just after it. So lower and upper bounds
/// compare alike, and two spans touch where their bounds are equal.
enum class edge : std::uint8_t { before_all, before, after, after_all };

struct range_bound {
    edge side = edge::before_all;
    datum at{};
    bool is_finite() const { return side == edge::before || side == edge::after; }
};
struct range_span {
    range_bound lower{}, upper{edge::after_all};
};

/// Bounds borrow from the bytes or datums that the set was made of.
struct range_set {
    type_id subtype;
    std::vector<range_span> spans;

    explicit range_set(type_id of) : subtype(of) {}
    explicit range_set(std::string_view stored) : subtype(static_cast<type_id>(stored[0])) {
        std::size_t at = 1;
        auto next = [&] {
            range_bound bound{static_cast<edge>(stored[at++])};
            if (!bound.is_finite()) return bound;
            if (facts(subtype).width == 0) {
                bound.at = stored.substr(at + 4, detail::element_bytes<std::uint32_t>(stored.data() + at));
                at += 4 + bound.at.t.size();
            } else {
                bound.at = detail::load_element(subtype, stored.data() + at);
                at += detail::element_size(subtype, bound.at);
            }
            return bound;
        };
        while (at < stored.size()) spans.push_back({next(), next()});
    }
    std::string bytes() const {
        std::string out(1, static_cast<char>(subtype));
        for (range_span const& span : spans) {
            for (range_bound const& bound : {span.lower, span.upper}) {
                out += static_cast<char>(bound.side);
                if (!bound.is_finite()) continue;
                if (facts(subtype).width == 0) {
                    detail::append_element(out, type_id::int4, std::int64_t{std::ssize(bound.at.t)});
                    out += bound.at.t;
                } else {
                    detail::append_element(out, subtype, bound.at);
                }
            }
        }
        return out;
    }

    bool empty() const { return spans.empty(); }
    /// The outermost bounds of a set that is not empty.
    range_bound const& lower() const { return spans.front().lower; }
    range_bound const& upper() const { return spans.back().upper; }

    std::strong_ordering order(range_bound const& a, range_bound const& b) const {
        if (a.is_finite() && b.is_finite()) {
            if (auto const by_value = compare(subtype, a.at, b.at); by_value != 0) return by_value;
        }
        return a.side <=> b.side;
    }

    /// Adds a span as a user wrote it for `type`; a built-in one of integers or dates becomes `[a,b)`. Throws 22000 where it runs backwards.
    void add(range_span span, type_id type) {
        if (span.lower.is_finite() && span.upper.is_finite() && compare(subtype, span.lower.at, span.upper.at) > 0)
            throw error(errc::data_exception, "range lower bound must be less than or equal to range upper bound");
        if (order(span.lower, span.upper) >= 0) return;
        for (range_bound* bound : {&span.lower, &span.upper}) {
            if (bound->side != edge::after || is_user_range(type)) continue;
            if (is_integer(subtype)) {
                if (bound->at.i == INT64_MAX) detail::throw_integer_out_of_range(subtype);
                *bound = {edge::before, detail::narrow(bound->at.i + 1, subtype)};
            } else if (subtype == type_id::date && is_finite_date(bound->at.i)) {
                if (!is_valid_date(bound->at.i + 1)) throw_date_out_of_range();
                *bound = {edge::before, bound->at.i + 1};
            }
        }
        if (order(span.lower, span.upper) < 0) spans.push_back(span);
    }
    void add_all(range_set const& other) {
        for (range_span const& span : other.spans) spans.push_back(span);
    }

    /// Sorts the spans and joins those that overlap or touch. Needed after adding several.
    range_set& normalize() {
        long_loop pace;
        std::sort(spans.data(), spans.data() + spans.size(), [&](range_span const& a, range_span const& b) {
            pace.step(8);
            return order(a.lower, b.lower) < 0;
        });
        std::size_t kept = 0;
        for (range_span const& span : spans) {
            if (kept == 0 || order(spans[kept - 1].upper, span.lower) < 0) spans[kept++] = span;
            else if (order(spans[kept - 1].upper, span.upper) <= 0) spans[kept - 1].upper = span.upper;
        }
        spans.resize(kept);
        return *this;
    }

    range_set united(range_set const& other) const {
        range_set both = *this;
        both.add_all(other);
        return both.normalize();
    }
    /// Linear in the spans of both.
    range_set intersected(range_set const& other) const {
        range_set common(subtype);
        for (std::size_t i = 0, j = 0; i < spans.size() && j < other.spans.size();) {
            range_span const &a = spans[i], &b = other.spans[j];
            bool const ends_first = order(a.upper, b.upper) <= 0;
            range_span const span{order(a.lower, b.lower) >= 0 ? a.lower : b.lower, ends_first ? a.upper : b.upper};
            if (order(span.lower, span.upper) < 0) common.spans.push_back(span);
            ++(ends_first ? i : j);
        }
        return common;
    }
    range_set without(range_set const& other) const {
        range_set gaps(subtype);
        gaps.spans.emplace_back();
        for (range_span const& span : other.spans) {
            gaps.spans.back().upper = span.lower;
            gaps.spans.push_back({span.upper, {edge::after_all}});
        }
        return intersected(gaps);
    }
    /// The smallest range that holds the set.
    range_set hull() const {
        range_set whole(subtype);
        if (!empty()) whole.spans.push_back({lower(), upper()});
        return whole;
    }
    bool contains(datum element) const {
        range_bound const place{edge::before, element};
        for (range_span const& span : spans) {
            if (order(place, span.upper) < 0) return order(span.lower, place) <= 0;
        }
        return false;
    }
};

}  // namespace phantomdb::packed
