/// @file Defines `named_row`, a row whose fields are found by name: `row["total"_field]`.
#pragma once

#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/database/read_rows.hpp>
#include <phantomdb/query/views.hpp>

#include <array>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb {

template <fixed_string Name>
struct field_name {};

namespace literals {
/// `"total"_field`: the field of that name in a `named_row`.
template <fixed_string Name>
constexpr field_name<Name> operator""_field() {
    return {};
}
}  // namespace literals

/// The tuple of a query's row, with the names of the selected values. `whole<table>` has the name of its table.
template <auto const& Query, class Tuple>
struct named_row : Tuple {
    static constexpr auto names = [] {
        using compiled = query::compiled<Query>;
        std::array<std::string_view, std::tuple_size_v<Tuple>> all{};
        std::size_t column = 0, field = 0;
        [[maybe_unused]] auto const add = [&]<class Said>(std::type_identity<Said>) {
            all[field] = compiled::column_name(column);
            if constexpr (query::detail::is_whole<Said>) all[field] = query::detail::name_of_whole<Said>;
            column += query::detail::width_of_value<Said>;
            ++field;
        };
        if constexpr (compiled::whole_rows) {
            while (field < all.size()) add(std::type_identity<void>{});
        } else {
            [&]<class... Said>(type_list<Said...>) {
                (add(std::type_identity<plain_type<Said>>{}), ...);
            }(typename compiled::selected{});
        }
        return all;
    }();

    template <fixed_string Name>
    constexpr auto const& operator[](field_name<Name>) const {
        static_assert(say<problem_of_field<Name>>::done);
        return std::get<place_of(Name.view())>(static_cast<Tuple const&>(*this));
    }

private:
    static constexpr std::size_t place_of(std::string_view name) {
        std::size_t place = names.size() - 1;
        while (place > 0 && names[place] != name) --place;
        return place;
    }
    template <fixed_string Name>
    static constexpr auto problem_of_field = make_sentence([] {
        std::size_t count = 0;
        for (std::string_view const name : names) count += name == Name.view() ? 1 : 0;
        if (count == 1) return wording();
        return wording("phantomdb: the query selects ", count == 0 ? "nothing" : "several values", " called `",
                       Name.view(), "`");
    });
};

namespace detail {

/// The tuple behind the named rows of a query whose rows are `Row`.
template <auto const& Query, class Row>
auto tuple_of_fields() {
    using compiled = query::compiled<Query>;
    if constexpr (!compiled::whole_rows) {
        return std::type_identity<Row>{};
    } else {
        static_assert(compiled::slot_types::size == 1, "phantomdb: a join needs a select to have named rows");
        return []<class... Columns>(type_list<Columns...>) {
            return std::type_identity<std::tuple<Columns...>>{};
        }(typename query::detail::column_types<Row>::type{});
    }
}

}  // namespace detail

}  // namespace phantomdb

// NOLINTBEGIN(bugprone-std-namespace-modification): Structured bindings need these specializations.
template <auto const& Query, class Tuple>
struct std::tuple_size<phantomdb::named_row<Query, Tuple>> : std::tuple_size<Tuple> {};
template <std::size_t I, auto const& Query, class Tuple>
struct std::tuple_element<I, phantomdb::named_row<Query, Tuple>> : std::tuple_element<I, Tuple> {};
// NOLINTEND(bugprone-std-namespace-modification)
