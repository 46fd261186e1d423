/// @file Defines `range` and `point`, the column types of GiST indexes.
#pragma once

#include <phantomdb/schema/column_type.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb {

namespace detail {

/// Returns `unknown` if SQL has no built-in range of this type.
constexpr type_id range_type_of(type_id bound) {
    for (type_id const type : {type_id::int4range, type_id::int8range, type_id::numrange, type_id::daterange,
                               type_id::tsrange, type_id::tstzrange}) {
        if (subtype_of(type) == bound) return type;
    }
    return type_id::unknown;
}

/// The bounds borrow from the stored form. A missing bound is null.
struct range_parts {
    nullable_datum lower{}, upper{};
    bool includes_lower = false, includes_upper = false;
};

std::string encode_range(type_id type, nullable_datum lower, nullable_datum upper, std::string_view brackets);
range_parts decode_range(std::string_view stored);
bool are_equal_ranges(type_id type, std::string_view a, std::string_view b);

}  // namespace detail

/// A SQL range of integers, numerics, dates or timestamps. It is an immutable value. As in SQL, a range of integers or
/// dates is normalized to `[lower, upper)`.
template <class T>
class range {
    static constexpr type_id type = detail::range_type_of(sql_type_of<T>.id);
    static_assert(type != type_id::unknown && !is_optional<T>,
                  "phantomdb: the bounds of a range are integers of 32 or 64 bits, numerics, dates or timestamps");

public:
    using bound_type = T;

    /// Makes the empty range.
    range() = default;
    /// `std::nullopt` is no bound. Throws `data_exception` if the bounds are in the wrong order, and `syntax_error` unless
    /// `brackets` is "[)", "[]", "(]" or "()".
    range(std::optional<T> const& from, std::optional<T> const& to, std::string_view brackets = "[)") {
        std::string memory[2];
        stored_ = detail::encode_range(type, to_nullable(from, &memory[0]), to_nullable(to, &memory[1]), brackets);
    }

    bool empty() const { return stored_.size() <= 1; }
    /// These return nothing if the range is empty, or has no bound on that side.
    std::optional<T> lower() const { return from_nullable<std::optional<T>>(detail::decode_range(stored()).lower); }
    std::optional<T> upper() const { return from_nullable<std::optional<T>>(detail::decode_range(stored()).upper); }
    bool includes_lower() const { return detail::decode_range(stored()).includes_lower; }
    bool includes_upper() const { return detail::decode_range(stored()).includes_upper; }

    friend bool operator==(range const& a, range const& b) {
        return detail::are_equal_ranges(type, a.stored(), b.stored());
    }

private:
    friend column_type<range>;

    static constexpr char stored_empty = static_cast<char>(sql_type_of<T>.id);
    std::string_view stored() const { return empty() ? std::string_view(&stored_empty, 1) : std::string_view(stored_); }

    std::string stored_;  // value/packed/range.hpp describes the bytes.
};

template <class T>
struct column_type<range<T>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{range<T>::type, -1};
    static datum to_datum(range<T> const& bounds, std::string*) { return datum{bounds.stored()}; }
    static range<T> from_datum(datum raw) {
        range<T> bounds;
        bounds.stored_ = raw.t;
        return bounds;
    }
};

/// A SQL `point` in the plane.
struct point {
    constexpr point() = default;
    constexpr point(double horizontal, double vertical) : x(horizontal), y(vertical) {}

    double x = 0, y = 0;

    friend constexpr bool operator==(point const&, point const&) = default;
};

template <>
struct column_type<point> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::point, -1};
    static datum to_datum(point position, std::string* memory);
    static point from_datum(datum raw);
};

namespace detail {

template <type_id Id>
    requires(is_range(Id) && !is_user_range(Id))
struct other_cpp_type<Id> {
    using type = range<cpp_type<subtype_of(Id)>>;
};
template <>
struct other_cpp_type<type_id::point> {
    using type = point;
};

}  // namespace detail

}  // namespace phantomdb
