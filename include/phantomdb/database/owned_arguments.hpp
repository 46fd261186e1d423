/// @file Defines `owned_argument`, for queries that run after the call that received their arguments has returned.
#pragma once

#include <phantomdb/database/objects.hpp>
#include <phantomdb/database/query_calls.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::detail {

/// Returns an equal value that borrows neither text nor the elements of a list.
template <class T>
auto owned_value(T value) {
    if constexpr (std::is_same_v<T, std::string_view> || std::is_same_v<T, char const*> || std::is_same_v<T, char*>) {
        return std::string(value);
    } else if constexpr (is_optional<T>) {
        std::optional<decltype(detail::owned_value(*value))> copy;
        if (value) copy.emplace(detail::owned_value(std::move(*value)));
        return copy;
    } else if constexpr (query::detail::is_value_list<T>) {
        using element = typename T::value_type;
        using owned_element = decltype(detail::owned_value(std::declval<element>()));
        if constexpr (is_storable<T> && std::is_same_v<element, owned_element>) {
            return value;
        } else {
            std::vector<owned_element> copy;
            for (auto const& entry : value) copy.push_back(detail::owned_value<element>(entry));
            return copy;
        }
    } else {
        return value;
    }
}

/// Any range other than a vector may be a view, so its objects are copied.
template <class Range>
auto owned_value(held_objects<Range> held) {
    using list = std::vector<typename held_objects<Range>::record>;
    if constexpr (std::is_same_v<Range, list>) return held;
    else return held_objects<list>{detail::to_vector(std::as_const(held.range))};
}

template <fixed_string Name, class T>
auto owned_argument(bound_argument<Name, T> argument) {
    using owned = decltype(detail::owned_value(std::move(argument.value)));
    return bound_argument<Name, owned>{detail::owned_value(std::move(argument.value))};
}
template <class View>
into_view<View> owned_argument(into_view<View> target) {
    return target;
}

}  // namespace phantomdb::detail
