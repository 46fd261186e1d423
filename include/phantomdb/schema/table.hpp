/// @file Defines `table` and `schema_of`: a database's tables as types.
///
///     using users  = table<"users", user, primary_key<&user::id>, unique<&user::name>, index<"by_age", &user::age>,
///                          foreign_key<&user::boss_id, &user::id>>;
///     using orders = table<"orders", order, primary_key<&order::id>, foreign_key<&order::user_id, &user::id>,
///                          hash_index<"by_user", &order::user_id>, engine::lsm>;
///     using shop   = schema_of<users, orders>;
///
/// Types only; nothing here exists at run time but constant descriptions. What is wrong with a table is said as a sentence
/// when the table is first used, and can be asked for without an error: `problem_of<users>` is empty for a sound table.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/schema/table_checks.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>

namespace phantomdb {

namespace detail {

template <auto... Members>
inline constexpr std::array<std::int16_t, sizeof...(Members)> ordinals{
    static_cast<std::int16_t>(ordinal_of<Members>)...};

template <class Record, auto... Members>
inline constexpr std::array<std::int16_t, sizeof...(Members)> ordinals_in{
    static_cast<std::int16_t>(ordinal_in<Record, Members>)...};

/// The owners of all members, to check that they are the table's struct.
template <auto... Members>
using owners = type_list<owner_of<Members>...>;

}  // namespace detail

namespace detail {

/// The base of the options for keys. An option's `shape_in<Record>` counts members in the table's struct, which may
/// inherit them.
template <fixed_string Name, bool Unique, bool Primary, auto... Members>
struct key_option {
    using owners = detail::owners<Members...>;
    static constexpr key_shape shape{Name.view(), ordinals<Members...>, Unique, Primary};
    template <class Record>
    static constexpr key_shape shape_in{Name.view(), ordinals_in<Record, Members...>, Unique, Primary};
};

/// The base of the options about one member, whose `Shape` begins with the member's ordinal.
template <class Shape, auto Member, fixed_string... Text>
struct member_option {
    using owners = detail::owners<Member>;
    static constexpr Shape shape{static_cast<std::int16_t>(ordinal_of<Member>), Text.view()...};
    template <class Record>
    static constexpr Shape shape_in{static_cast<std::int16_t>(ordinal_in<Record, Member>), Text.view()...};
};

template <class Record, auto... Members>
struct member_list {
    using record = Record;
    using owners = type_list<Record>;
    template <class In>
    static constexpr array_view<std::int16_t> columns = ordinals_in<In, Members...>;
};

/// One side of a foreign key.
template <auto Side>
constexpr auto as_member_list() {
    if constexpr (std::is_member_pointer_v<decltype(Side)>) return member_list<owner_of<Side>, Side>{};
    else return Side;
}

}  // namespace detail

/// One side of a foreign key that has several columns, or whose column `Record` inherits.
template <class Record, auto... Members>
inline constexpr detail::member_list<Record, Members...> members_of{};

/// Option of a table: the columns that identify a row. Rows are kept in the order of this key.
template <auto... Members>
struct primary_key : detail::key_option<"", true, true, Members...> {};

/// Option of a table: no two rows have the same values here (nulls aside).
template <auto... Members>
struct unique : detail::key_option<"", true, false, Members...> {};

/// Option of a table: an index to find rows by these columns, or by the first of them.
template <fixed_string Name, auto... Members>
struct index : detail::key_option<Name, false, false, Members...> {};
template <fixed_string Name, auto... Members>
struct unique_index : detail::key_option<Name, true, false, Members...> {};

/// Option of a table: `Member` is null or the value of `Referenced` in a row of the referenced struct's table.
/// Either may be a `members_of`.
template <auto Member, auto Referenced>
struct foreign_key {
private:
    using from = decltype(detail::as_member_list<Member>());
    using to = decltype(detail::as_member_list<Referenced>());

public:
    using owners = typename from::owners;
    using referenced = typename to::record;
    template <class Record>
    static constexpr foreign_key_shape shape_in{from::template columns<Record>, &record_of<referenced>,
                                                to::template columns<referenced>};
    static constexpr foreign_key_shape shape = shape_in<typename from::record>;
};

namespace detail {

template <class ForeignKey, schema::referential_action OnDelete>
struct with_action : ForeignKey {
    static constexpr foreign_key_shape acting(foreign_key_shape key) { return key.on_delete = OnDelete, key; }
    static constexpr foreign_key_shape shape = acting(ForeignKey::shape);
    template <class Record>
    static constexpr foreign_key_shape shape_in = acting(ForeignKey::template shape_in<Record>);
};

}  // namespace detail

/// A foreign key whose rows go when the row they refer to goes.
template <auto Member, auto Referenced>
struct cascading_foreign_key
    : detail::with_action<foreign_key<Member, Referenced>, schema::referential_action::cascade> {};
/// A foreign key whose members become null when the row they refer to is deleted: `on_delete_set_null<foreign_key<…>>`.
template <class ForeignKey>
struct on_delete_set_null : detail::with_action<ForeignKey, schema::referential_action::set_null> {};

/// Option of a table: what rows hold that were stored before the member existed, as SQL text: `default_value<&user::age, "18">`.
template <auto Member, fixed_string Expression>
struct default_value : detail::member_option<default_shape, Member, Expression> {};

/// Option of a table: the member's column is called `Name`, as it was before the member got another name:
/// `renamed<&user::mail, "email">`.
template <auto Member, fixed_string Name>
struct renamed : detail::member_option<renamed_shape, Member, Name> {};

/// Option of a table: an object that is inserted with 0 here gets the next number, which `insert` returns. SQL sees the column as
/// GENERATED BY DEFAULT AS IDENTITY, and numbers from the same sequence. A nil `uuid` gets a random one.
template <auto Member>
struct generated : detail::member_option<generated_shape, Member> {};

/// Option of a table: rows that are equal in these members stay in one shard. The primary key must begin with them.
template <auto... Members>
struct shard_by {
    using owners = detail::owners<Members...>;
    static constexpr shard_key_shape shape{detail::ordinals<Members...>};
    template <class Record>
    static constexpr shard_key_shape shape_in{detail::ordinals_in<Record, Members...>};
};

/// Option of a table: every node of a cluster with shards stores the whole table.
struct placed_everywhere {
    static constexpr placement_shape shape{placement_shape::everywhere};
};
/// Option of a table: a row is stored in the region that the first member of `shard_by` names.
struct placed_by_region {
    static constexpr placement_shape shape{placement_shape::by_region};
};

/// Options of a table: what keeps its rows (codec/engine.hpp has what each is good at). A table that names none is made with
/// `btree`, and may be kept by any later.
namespace engine {
struct btree {
    static constexpr schema::engine shape = schema::engine::btree;
};
struct lsm {
    static constexpr schema::engine shape = schema::engine::lsm;
};
struct hash {
    static constexpr schema::engine shape = schema::engine::hash;
};
struct hybrid {
    static constexpr schema::engine shape = schema::engine::hybrid;
};
struct columnar {
    static constexpr schema::engine shape = schema::engine::columnar;
};
}  // namespace engine

namespace detail {

template <class Record, class Option>
constexpr auto shape_of_option() {
    if constexpr (requires { Option::template shape_in<Record>; }) return Option::template shape_in<Record>;
    else return Option::shape;
}

/// An option with a predicate checks it against the table (query/table_predicates.hpp).
template <class Option>
constexpr wording problem_of_option(table_shape const& table) {
    if constexpr (requires { Option::problem_in(table); }) return Option::problem_in(table);
    else return {};
}

}  // namespace detail

/// Option of a table: a key or index kept by an engine of its own, as in `kept_by<engine::lsm, unique<&user::name>>`.
template <class Engine, class Key>
struct kept_by {
    using owners = typename Key::owners;
    static constexpr key_shape kept(key_shape key) {
        key.method = Engine::shape;
        return key;
    }
    static constexpr key_shape shape = kept(Key::shape);
    template <class Record>
    static constexpr key_shape shape_in = kept(detail::shape_of_option<Record, Key>());
    static constexpr wording problem_in(table_shape const& table) { return detail::problem_of_option<Key>(table); }
};

/// Option of a table: an `index` or a `unique_index` whose entries also hold these members, as with SQL's INCLUDE.
template <class Index, auto... Members>
struct including {
    static_assert(!Index::shape.name.empty() && !Index::shape.is_search(),
                  "phantomdb: including takes an index or a unique_index");
    template <class... Owners>
    static type_list<Owners..., owner_of<Members>...> with_owners(type_list<Owners...>);
    using owners = decltype(with_owners(typename Index::owners{}));
    static constexpr key_shape extended(key_shape key, array_view<std::int16_t> members) {
        return key.included = members, key;
    }
    static constexpr key_shape shape = extended(Index::shape, detail::ordinals<Members...>);
    template <class Record>
    static constexpr key_shape shape_in =
        extended(Index::template shape_in<Record>, detail::ordinals_in<Record, Members...>);
    static constexpr wording problem_in(table_shape const& table) { return detail::problem_of_option<Index>(table); }
};

/// Option of a table: an index that finds rows by the value of one column, in one step, and in no order.
template <fixed_string Name, auto... Members>
struct hash_index : kept_by<engine::hash, index<Name, Members...>> {};

/// Option of a table: a copy of these members that is stored by column. Full scans that read no others use it.
template <fixed_string Name, auto... Members>
struct columnar_index : kept_by<engine::columnar, index<Name, Members...>> {};

namespace detail {

template <class Wanted, class Option>
constexpr bool option_is = std::is_same_v<std::remove_cvref_t<decltype(Option::shape)>, Wanted>;

/// The shapes of one kind among the options, the primary key first.
template <class Shape, class Record, class... Options>
constexpr auto shapes_among() {
    std::array<Shape, (std::size_t{option_is<Shape, Options>} + ... + 0)> made{};
    [[maybe_unused]] std::size_t at = 0;
    [[maybe_unused]] auto take = [&]<class Option>(type_list<Option>) {
        if constexpr (option_is<Shape, Option>) made[at++] = shape_of_option<Record, Option>();
    };
    (take(type_list<Options>{}), ...);
    if constexpr (std::is_same_v<Shape, key_shape>) {
        for (std::size_t i = 1; i < made.size(); ++i) {
            if (made[i].primary && !made[0].primary) std::swap(made[0], made[i]);
        }
    }
    return made;
}

/// The member that `generated` names, or null.
template <class... Options>
struct generated_among {
    static constexpr std::nullptr_t member = nullptr;
};
template <class First, class... Rest>
struct generated_among<First, Rest...> : generated_among<Rest...> {};
template <auto Member, class... Rest>
struct generated_among<generated<Member>, Rest...> {
    static constexpr auto member = Member;
};

template <class Record, class Option>
constexpr bool owns_members_of() {
    if constexpr (requires { typename Option::owners; }) {
        return []<class... Owners>(type_list<Owners...>) {
            return (std::is_base_of_v<Owners, Record> && ...);
        }(typename Option::owners{});
    } else {
        return true;
    }
}

constexpr std::optional<schema::engine> engine_among(array_view<schema::engine> said) {
    return said.empty() ? std::nullopt : std::optional(said.front());
}

}  // namespace detail

/// A table called `Name` whose rows are objects of `Record`, a plain or adapted struct.
template <fixed_string Name, class Record, class... Options>
struct table : private detail::must_be_record<Record> {
    using record = Record;
    static constexpr auto keys = detail::shapes_among<key_shape, Record, Options...>();
    static constexpr auto foreign_keys = detail::shapes_among<foreign_key_shape, Record, Options...>();
    static constexpr auto defaults = detail::shapes_among<default_shape, Record, Options...>();
    static constexpr auto numbered = detail::shapes_among<generated_shape, Record, Options...>();
    static constexpr auto names = detail::shapes_among<renamed_shape, Record, Options...>();
    static constexpr auto engines = detail::shapes_among<schema::engine, Record, Options...>();
    static constexpr auto stated = detail::shapes_among<fact_shape, Record, Options...>();
    static constexpr auto checks = detail::shapes_among<check_shape, Record, Options...>();
    static constexpr auto shard_keys = detail::shapes_among<shard_key_shape, Record, Options...>();
    static constexpr auto placements = detail::shapes_among<placement_shape, Record, Options...>();
    static constexpr table_shape shape{Name.view(),
                                       &record_of<Record>,
                                       keys,
                                       foreign_keys,
                                       defaults,
                                       numbered,
                                       names,
                                       detail::engine_among(engines),
                                       engines.size(),
                                       stated,
                                       checks,
                                       shard_keys.empty() ? array_view<std::int16_t>() : shard_keys[0].columns,
                                       placements.empty() ? std::string_view() : placements[0].name};

    /// The member that the database numbers, or null.
    static constexpr auto generated_member = detail::generated_among<Options...>::member;

    /// Whether every option is about members of `Record`.
    static constexpr bool owns_all_members = (detail::owns_members_of<Record, Options>() && ...);

    /// Returns what is wrong with the table or with the predicate of one of its options.
    static constexpr wording first_problem() {
        wording problem = detail::problem_of_table(shape, owns_all_members);
        if constexpr (!shard_keys.empty() || !placements.empty()) {
            if (problem.empty()) problem = detail::problem_of_sharding(shape, shard_keys.size(), placements.size());
        }
        [[maybe_unused]] auto const check = [&]<class Option>(type_list<Option>) {
            if (problem.empty()) problem = detail::problem_of_option<Option>(shape);
        };
        (check(type_list<Options>{}), ...);
        return problem;
    }
};

template <class T>
inline constexpr bool is_table = requires {
    { T::shape } -> std::same_as<table_shape const&>;
};

namespace detail {

/// The sentence for a struct that stands where a table belongs.
template <class T>
inline constexpr auto problem_of_name = make_sentence([] {
    if constexpr (is_table<T>) return wording();
    else return wording("phantomdb: `", name_of_type<T>(), "` is not a table; name the table that holds it");
});

}  // namespace detail

/// A set of tables that know each other.
template <class... Tables>
struct schema_of {
    using tables = type_list<Tables...>;
    static constexpr std::array<table_shape const*, sizeof...(Tables)> shapes{&Tables::shape...};

    static constexpr bool is_strict = false;

    template <class Table>
    static constexpr bool has = (std::is_same_v<Tables, Table> || ...);
};

/// The same, but a query that mixes C++ types does not compile, and `min`, `max` and `coalesce` keep the type of a member.
template <class... Tables>
struct strict_schema_of : schema_of<Tables...> {
    static constexpr bool is_strict = true;
};

/// What is wrong with a table or schema, as a `sentence`; empty for a sound one. No error is raised.
template <class T>
inline constexpr auto problem_of = make_sentence([] {
    if constexpr (is_table<T>) {
        return T::first_problem();
    } else {
        return detail::problem_of_tables(T::shapes);
    }
});

/// Raises the sentence about a table or schema that isn't sound.
template <class T>
struct must_be_sound {
    static constexpr bool done = say<problem_of<T>>::done;
};
template <class... Tables>
struct must_be_sound<schema_of<Tables...>> {
    static constexpr bool done = (must_be_sound<Tables>::done && ... && say<problem_of<schema_of<Tables...>>>::done);
};
template <class... Tables>
struct must_be_sound<strict_schema_of<Tables...>> : must_be_sound<schema_of<Tables...>> {};

}  // namespace phantomdb
