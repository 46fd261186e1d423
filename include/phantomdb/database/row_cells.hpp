/// @file Defines how objects of a table's struct become cells of a row, and stored rows objects; and how keys become cells.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/codec/row_format.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/schema/record.hpp>
#include <phantomdb/schema/table.hpp>
#include <phantomdb/value/datum.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// The cells of objects, one object at a time. Text is borrowed from the object, but for documents.
template <class Record>
class row_cells {
public:
    array_view<nullable_datum> fill(Record const& record) {
        each_member(record, [&](auto ordinal, auto const& member) {
            cells_[ordinal] = to_nullable(member, &encoded_[ordinal]);
        });
        return cells_;
    }

private:
    static constexpr std::size_t width = record_of<Record>.members.size();
    std::array<nullable_datum, width> cells_{};
    std::array<std::string, width> encoded_;  // documents
};

namespace detail {

/// The columns of a struct as a `codec::typed_row`.
template <class Record>
struct record_row {
    template <std::size_t... I>
    static auto pick(std::index_sequence<I...>) -> codec::typed_row<record_of<Record>.members[I].type.id...>;
    using type = decltype(pick(std::make_index_sequence<record_of<Record>.members.size()>{}));
};

/// The object in a stored row. Its members are the first columns of the table, in order (`bind_schema` sees to that); where
/// the row has these and no others, they lie where the compiler knows.
template <class Record>
Record read_record(schema::table_layout const& table, std::string_view row) {
    using layout = typename record_row<Record>::type;
    Record made{};
    bool const known = codec::column_count(row) == layout::size;
    each_member(made, [&](auto ordinal, auto& member) {
        using type = std::remove_reference_t<decltype(member)>;
        constexpr std::size_t column = decltype(ordinal)::value;
        nullable_datum cell;
        if (known) [[likely]]
            cell = layout::template read<column>(row);
        else cell = exec::read_column(table, row, column);
        member = from_nullable<type>(cell);
    });
    return made;
}

/// The types of a table's primary key members, to check the arguments of `find`.
template <class Table>
constexpr auto key_types() {
    return []<std::size_t... I>(std::index_sequence<I...>) {
        return []<class... Members>(type_list<Members...>) {
            return type_list<std::tuple_element_t<static_cast<std::size_t>(Table::shape.keys.front().columns[I]),
                                                  std::tuple<Members...>>...>{};
        }(typename members<typename Table::record>::types{});
    }(std::make_index_sequence<Table::shape.keys.front().columns.size()>{});
}

template <class Table, class... Given>
constexpr bool keys_fit() {
    return []<class... Wanted>(type_list<Wanted...>) {
        if constexpr (sizeof...(Wanted) != sizeof...(Given)) {
            return false;
        } else {
            return (std::is_convertible_v<Given const&, Wanted> && ...);
        }
    }(key_types<Table>());
}

/// Whether a key member of type `Wanted` can hold the given number. A floating-point member takes the nearest value, as the
/// argument of a query does.
template <class Wanted, class Given>
constexpr bool can_hold(Given const& given) {
    if constexpr (std::is_same_v<Wanted, Given> || !std::is_arithmetic_v<Wanted>) {
        return true;
    } else if constexpr (std::is_enum_v<Given>) {
        return can_hold<Wanted>(static_cast<std::underlying_type_t<Given>>(given));
    } else if constexpr (std::is_floating_point_v<Given> && std::is_floating_point_v<Wanted>) {
        return __builtin_isinf(given) || !__builtin_isinf(static_cast<Wanted>(given));
    } else if constexpr (std::is_floating_point_v<Given>) {
        constexpr auto limit = static_cast<Given>(std::uint64_t{1} << 63);
        if (!(given >= -limit && given < limit)) return false;
        auto const whole = static_cast<std::int64_t>(given);
        return static_cast<Given>(whole) == given && can_hold<Wanted>(whole);
    } else if constexpr (whole_number<Given> && std::is_integral_v<Wanted>) {
        std::conditional_t<std::is_same_v<Wanted, bool>, int, Wanted> whole = 0;
        return !__builtin_add_overflow(+given, 0, &whole) && static_cast<Wanted>(whole) == whole;
    } else if constexpr (std::is_class_v<Given> && std::is_integral_v<Wanted> && requires { +given; }) {
        if constexpr (std::is_arithmetic_v<decltype(+given)>) return can_hold<Wanted>(+given);  // such as std::atomic
        else return true;
    } else {
        return true;
    }
}

/// The type that an argument of `find` is converted to. Time points keep theirs, as <chrono> would overflow silently.
template <class Wanted, class Given>
using key_value = std::conditional_t<chrono_time_point<Wanted> && chrono_time_point<Given>, Given, Wanted>;

/// Calls `use` with the arguments of `find` as the cells of the table's primary key. It does nothing if no row can have this key.
template <class Table, class Use, class... Given>
void with_key(Use&& use, Given const&... given) {
    [&]<class... Wanted>(type_list<Wanted...>) {
        if (!(can_hold<Wanted>(given) && ...)) return;
        std::array<std::string, sizeof...(Wanted)> encoded;
        std::size_t at = 0;
        [&](key_value<Wanted, Given> const&... values) {
            nullable_datum const cells[] = {to_nullable(values, &encoded[at++])...};
            use(array_view<nullable_datum>(cells));
        }(static_cast<key_value<Wanted, Given>>(given)...);
    }(key_types<Table>());
}

}  // namespace detail

}  // namespace phantomdb
