/// @file Defines what a typed plan groups, joins, tells apart and sorts rows by.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/typed/integer_groups.hpp>
#include <phantomdb/exec/typed/rows.hpp>

#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::exec {

namespace detail {

/// Keys to hash: expressions E over rows of type Row.
template <class Scope, class Context, class Row, node... E>
struct typed_key_reader {
    using key = std::tuple<decltype(evaluate<Scope, E>(std::declval<Context&>(), std::declval<Row const&>()))...>;
    template <class Key>
    using policy = typed_keys<Key, expression_at<Scope, E>.type.id...>;
    void prepare(Context&, Row const&) {}
    key get(Context& context, Row const& row) { return key(evaluate<Scope, E>(context, row)...); }
    auto make_table() const {
        if constexpr (std::is_same_v<key, std::tuple<std::int64_t>>) return integer_groups();
        else return group_table<policy<key>>();
    }
    static constexpr std::size_t size() { return sizeof...(E); }
    template <class... Ts>
    static bool is_null(std::tuple<Ts...> const& k) {
        return std::apply([](auto const&... v) { return (false || ... || missing(v)); }, k);
    }
};

/// The same keys, each of a type that can be null.
template <class Reader>
struct nullable_key_reader : Reader {
    template <class K>
    struct with_nulls;
    template <class... Ts>
    struct with_nulls<std::tuple<Ts...>> {
        using key = std::tuple<nullable<plain_of<Ts>>...>;
    };
    using key = typename with_nulls<typename Reader::key>::key;
    template <class Context, class Row>
    key get(Context& context, Row const& row) {
        return key(Reader::get(context, row));
    }
    auto make_table() const {
        if constexpr (std::is_same_v<key, std::tuple<nullable<std::int64_t>>>)
            return integer_groups();  // A join leaves out nulls.
        else return group_table<typename Reader::template policy<key>>();
    }
};

/// The keys of one side of a hash join: as they are, or all nullable where the other side's differ in that.
template <class Reader, class Other>
using join_key_reader =
    std::conditional_t<std::is_same_v<typename Reader::key, typename Other::key>, Reader, nullable_key_reader<Reader>>;

/// The table of a join on several keys, the first of which is an integer. Most probes that find nothing end at that one.
template <class Table>
struct screened_groups {
    static constexpr std::uint32_t none = Table::none;

    Table all;
    integer_groups first;

    template <class Key>
    auto insert(Key const& key) {
        first.insert(std::make_tuple(std::get<0>(key)));
        return all.insert(key);
    }
    auto const& policy() const { return all.policy(); }
    void settle() { first.settle(); }
    template <class Key>
    std::uint32_t find(Key const& key) const {
        return first.find(std::make_tuple(std::get<0>(key))) == none ? none : all.find(key);
    }
};

/// The keys of the side that a hash join keeps.
template <class Reader>
struct build_key_reader : Reader {
    auto make_table() const {
        using keys = typename Reader::key;
        if constexpr (std::tuple_size_v<keys> == 1 ||
                      !std::is_same_v<plain_of<std::tuple_element_t<0, keys>>, std::int64_t>)
            return Reader::make_table();
        else return screened_groups<decltype(Reader::make_table())>{Reader::make_table(), {}};
    }
};

/// The keys of the probing side of a hash join, with a test for cancellation before each row.
template <class Reader>
struct cancellable_key_reader : Reader {
    template <class Context, class Row>
    void prepare(Context& context, Row const&) {
        context.call.check_cancelled();
    }
};

/// No keys: one group.
template <class Context, class Row>
struct no_keys {
    static constexpr bool none_at_all = true;
    struct nothing {};
    nothing make_table() const { return {}; }
};

/// Every column of a row of one source, as a key.
template <class Scope, node Source, std::size_t Width, class Context, class Row>
struct whole_row_key {
    template <std::size_t... I>
    static auto read(Row const& row, std::index_sequence<I...>) {
        return std::make_tuple(row.template get<Source, static_cast<node>(I)>()...);
    }
    using key = decltype(read(std::declval<Row const&>(), std::make_index_sequence<Width>{}));
    void prepare(Context&, Row const&) {}
    key get(Context&, Row const& row) { return read(row, std::make_index_sequence<Width>{}); }
    template <std::size_t... I>
    static auto make_table(std::index_sequence<I...>) {
        return group_table<typed_keys<key, Scope::query.view().columns_of(Source)[I].type.id...>>();
    }
    auto make_table() const { return make_table(std::make_index_sequence<Width>{}); }
};

/// Sort keys as bytes.
template <class Scope, slice S>
struct typed_order {
    template <class Context, class Row>
    void append(Context& context, std::string& out, Row const& row) {
        [&]<std::size_t... I>(std::index_sequence<I...>) {
            (append_one<static_cast<std::size_t>(S.first) + I>(context, out, row), ...);
        }(std::make_index_sequence<static_cast<std::size_t>(S.count)>{});
    }

private:
    template <std::size_t K, class Context, class Row>
    static void append_one(Context& context, std::string& out, Row const& row) {
        constexpr auto const& key = Scope::query.sort_keys[K];
        constexpr type_id type = expression_at<Scope, key.expression>.type.id;
        codec::append_key(out, type, to_nullable_datum(evaluate<Scope, key.expression>(context, row)),
                          codec::key_order{key.descending, key.nulls_first, false});
    }
};

}  // namespace detail

}  // namespace phantomdb::exec
