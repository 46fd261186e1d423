/// @file Defines `objects`, the argument of a query that begins with `insert_into`, and how writes read ranges of objects.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/row_cells.hpp>
#include <phantomdb/query/arguments.hpp>

#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

template <class T>
concept object_range = std::ranges::input_range<T> && !is_adapted<std::remove_cvref_t<T>>;
/// A statement reads its objects again when it restarts, so it copies a range that can be read only once or only if mutable.
template <class T>
concept single_pass_range = object_range<T> && !std::ranges::forward_range<std::remove_reference_t<T> const>;

template <class Range>
auto to_vector(Range&& range) {
    std::vector<std::ranges::range_value_t<Range>> copy;
    for (auto&& object : range) copy.push_back(std::forward<decltype(object)>(object));
    return copy;
}

/// Calls a function with the cells of each object. It borrows the objects.
struct object_source {
    using cell_sink = function_ref<void(array_view<nullable_datum>)>;

    void const* range = nullptr;
    void (*read)(void const*, cell_sink) = nullptr;

    void operator()(cell_sink use) const { read(range, use); }
};

/// `Range` is a reference, or a range that this object owns.
template <class Range>
struct held_objects {
    using record = std::ranges::range_value_t<Range>;
    Range range;

    object_source source() const {
        return {this, [](void const* self, object_source::cell_sink use) {
                    row_cells<record> cells;
                    for (record const& object : static_cast<held_objects const*>(self)->range) use(cells.fill(object));
                }};
    }
};

template <class Range>
using objects_argument = bound_argument<query::objects_name, held_objects<Range>>;

inline object_source inserted_objects() { return {}; }
template <class First, class... Rest>
object_source inserted_objects([[maybe_unused]] First const& first, [[maybe_unused]] Rest const&... rest) {
    if constexpr (First::name == query::objects_name.view()) return first.value.source();
    else return inserted_objects(rest...);
}

}  // namespace detail

/// The objects that a query inserts: one object, or any input range. A range that is an lvalue is borrowed.
template <class Objects>
auto objects(Objects&& given) {
    using plain = std::remove_cvref_t<Objects>;
    if constexpr (!detail::object_range<Objects>)
        return detail::objects_argument<std::array<plain, 1>>{{{std::forward<Objects>(given)}}};
    else if constexpr (detail::single_pass_range<Objects>)
        return detail::objects_argument<std::vector<std::ranges::range_value_t<Objects>>>{{detail::to_vector(given)}};
    else if constexpr (std::is_lvalue_reference_v<Objects>) return detail::objects_argument<plain const&>{{given}};
    else return detail::objects_argument<plain>{{std::forward<Objects>(given)}};
}

}  // namespace phantomdb
