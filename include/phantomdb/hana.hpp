/// @file Makes `named_row` a Boost.Hana Struct, so that `hana::for_each`, `hana::keys` and `hana::at_key` work on it.
///
///     for (auto const& row : db.run<q>(with_names))
///         hana::for_each(row, hana::fuse([](auto name, auto const& value) { print(name.c_str(), value); }));
#pragma once

#include <phantomdb/phantomdb.hpp>

#pragma push_macro("Bool")  // X11 defines this macro, and Hana uses the name.
#undef Bool
#include <boost/hana/accessors.hpp>
#include <boost/hana/at_key.hpp>
#include <boost/hana/concept/struct.hpp>
#include <boost/hana/for_each.hpp>
#include <boost/hana/fuse.hpp>
#include <boost/hana/keys.hpp>
#include <boost/hana/members.hpp>
#include <boost/hana/pair.hpp>
#include <boost/hana/string.hpp>
#include <boost/hana/tuple.hpp>
#pragma pop_macro("Bool")

#include <cstddef>
#include <tuple>
#include <utility>

namespace phantomdb::detail {

template <class Row, std::size_t Field>
constexpr auto hana_name() {
    return []<std::size_t... I>(std::index_sequence<I...>) {
        return boost::hana::string_c<Row::names[Field][I]...>;
    }(std::make_index_sequence<Row::names[Field].size()>{});
}

template <std::size_t Field>
struct field_accessor {
    template <class Row>
    constexpr decltype(auto) operator()(Row&& row) const {
        return std::get<Field>(std::forward<Row>(row));
    }
};

}  // namespace phantomdb::detail

template <auto const& Query, class Tuple>
struct boost::hana::accessors_impl<phantomdb::named_row<Query, Tuple>> {
    static constexpr auto apply() {
        return []<std::size_t... Field>(std::index_sequence<Field...>) {
            return hana::make_tuple(
                hana::make_pair(phantomdb::detail::hana_name<phantomdb::named_row<Query, Tuple>, Field>(),
                                phantomdb::detail::field_accessor<Field>{})...);
        }(std::make_index_sequence<std::tuple_size_v<Tuple>>{});
    }
};
