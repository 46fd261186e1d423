/// @file Defines `record_of`, the shape of a struct: a plain one as the compiler knows it, others as BOOST_HANA_ADAPT_STRUCT says.
///
/// Both are turned once into a constexpr array of member descriptions, and from then on members are ordinals. The macro wins
/// where it is used: it can leave members out, and knows structs with base classes or C arrays. Only the narrow Hana headers are
/// included; they stay, as programs get the macro from here.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/schema/column_type.hpp>
#include <phantomdb/schema/plain_struct.hpp>

#pragma push_macro("Bool")  // X11 defines this macro, and Hana uses the name.
#undef Bool
#include <boost/hana/accessors.hpp>
#include <boost/hana/adapt_struct.hpp>
#pragma pop_macro("Bool")

#include <array>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// What a member of a struct is as a column.
struct member_shape {
    std::string_view name;
    sql_type type{};
    bool not_null = true;
    bool storable = true;
    bool is_enum = false;
    std::uint8_t unsigned_bits = 0;  ///< of an unsigned integer, whose column can hold more values
    std::string_view cpp_type{};     ///< empty unless the type `is_distinct_type`
    std::string_view base{};         ///< the base class that declares the member; empty for the struct itself
    std::string_view enum_name{};    ///< of a `sql_enum`, as are the labels
    array_view<std::string_view> labels{};
};

/// A struct as a row. There is one object a struct; its address is the struct's identity.
struct record_shape {
    std::string_view name;  ///< as C++ spells it
    array_view<member_shape> members;

    /// Ordinal of a member, or -1.
    constexpr int find(std::string_view wanted) const {
        for (std::size_t i = 0; i < members.size(); ++i) {
            if (members[i].name == wanted) return static_cast<int>(i);
        }
        return -1;
    }
};

/// Whether both are of one struct. While a program is compiled, names tell: under -fsanitize=undefined, g++ takes no comparison of
/// addresses for a constant.
constexpr bool is_same(record_shape const& a, record_shape const& b) {
    return std::is_constant_evaluated() ? a.name == b.name : &a == &b;
}

template <class... Types>
struct type_list {
    static constexpr std::size_t size = sizeof...(Types);
};

namespace detail {

template <class T>
concept adapted = requires { boost::hana::accessors_impl<T>::apply(); };

template <class T>
constexpr std::string_view name_of_type() {
    std::string_view signature = __PRETTY_FUNCTION__;
    signature.remove_prefix(signature.find("T = ") + 4);
    return signature.substr(0, signature.find_first_of(";]"));
}

template <class Pointer>
struct member_pointer;
template <class Class, class Member>
struct member_pointer<Member Class::*> {
    using owner = Class;
    using type = Member;
};

/// Whether queries tell `T` from other types that have its SQL type: an enumeration, or a class of the program.
template <class T>
constexpr bool is_distinct_type() {
    if constexpr (std::is_class_v<T> && is_storable<T>) {
        return !name_of_type<T>().starts_with("std::") && !name_of_type<T>().starts_with("phantomdb::");
    } else {
        return std::is_enum_v<T>;
    }
}

template <class Type>
constexpr member_shape shape_of_member(std::string_view name, std::string_view base = {}) {
    using plain = plain_type<Type>;
    member_shape made;
    made.name = name;
    made.not_null = !is_optional<Type>;
    made.storable = is_storable<Type>;
    if constexpr (is_storable<Type>) made.type = sql_type_of<Type>;
    made.is_enum = std::is_enum_v<plain>;
    if constexpr (is_distinct_type<plain>()) made.cpp_type = name_of_type<plain>();
    if constexpr (requires { column_type<plain>::enum_name; }) {
        made.enum_name = column_type<plain>::enum_name;
        made.labels = column_type<plain>::labels;
    }
    if constexpr (requires { column_type<plain>::unsigned_bits; })
        made.unsigned_bits = column_type<plain>::unsigned_bits;
    made.base = base;
    return made;
}

/// What Hana was told of a struct.
template <class T, class Accessors>
struct adapted_members;

template <class T, class Owner>
constexpr std::string_view name_of_base() {
    if constexpr (std::is_same_v<T, Owner>) return {};
    else return name_of_type<Owner>();
}

template <class T, class... Names, class... Pointers, Pointers... Members>
struct adapted_members<
    T, boost::hana::tuple<boost::hana::pair<Names, boost::hana::struct_detail::member_ptr<Pointers, Members>>...>> {
    using types = type_list<typename member_pointer<Pointers>::type...>;
    static constexpr std::array<member_shape, sizeof...(Members)> shapes{
        shape_of_member<typename member_pointer<Pointers>::type>(
            Names::c_str(), name_of_base<T, typename member_pointer<Pointers>::owner>())...};

    /// Calls `use` with references to all members.
    template <class Object, class Use>
    static constexpr decltype(auto) with(Object& object, Use&& use) {
        return use(object.*Members...);
    }

    /// Calls `visit(integral constant ordinal, pointer to member)` for each member in order.
    template <class Visit>
    static constexpr void each(Visit&& visit) {
        [&]<std::size_t... I>(std::index_sequence<I...>) {
            (visit(std::integral_constant<std::size_t, I>{}, Members), ...);
        }(std::make_index_sequence<sizeof...(Members)>{});
    }

    /// The ordinal of a member, or -1.
    template <class Pointer>
    static constexpr int ordinal(Pointer wanted) {
        int at = 0, found = -1;
        auto look = [&](auto member) {
            if constexpr (std::is_same_v<decltype(member), Pointer>) {
                if (member == wanted) found = at;
            }
            ++at;
        };
        (look(Members), ...);
        return found;
    }
};

/// The same of a struct that nothing was said about.
template <class T>
struct plain_members {
    using types =
        decltype(with_members(std::declval<T&>(), []<class... Types>(Types&...) { return type_list<Types...>{}; }));
    static constexpr auto shapes = []<class... Types, std::size_t... I>(type_list<Types...>,
                                                                        std::index_sequence<I...>) {
        return std::array<member_shape, sizeof...(I)>{shape_of_member<Types>(names_of_members<T>[I])...};
    }(types{}, std::make_index_sequence<types::size>{});

    template <class Object, class Use>
    static constexpr decltype(auto) with(Object& object, Use&& use) {
        return with_members(object, use);
    }
    template <class Member>
    static constexpr int ordinal(Member T::* wanted) {
        return ordinal_in_struct(wanted);
    }
    static constexpr int ordinal(...) { return -1; }  // a member of another struct
};

/// What is no record has no members; a sentence says so where one is needed.
struct no_members {
    using types = type_list<>;
    static constexpr std::array<member_shape, 0> shapes{};
    template <class Pointer>
    static constexpr int ordinal(Pointer) {
        return -1;
    }
};

template <class T>
constexpr auto choose_members() {
    if constexpr (adapted<T>)
        return std::type_identity<adapted_members<T, decltype(boost::hana::accessors_impl<T>::apply())>>{};
    else if constexpr (plain_struct<T>) return std::type_identity<plain_members<T>>{};
    else return std::type_identity<no_members>{};
}
template <class T>
using members = typename decltype(choose_members<T>())::type;

template <class T>
inline constexpr bool has_members = !std::is_same_v<members<T>, no_members>;

/// Gives the sentence about structs whose members are not known, once, wherever one is used.
template <class T>
struct must_be_record {
    static_assert(has_members<T>,
                  "phantomdb: a struct of a table or document that has base classes, constructors, private members or "
                  "C arrays, or "
                  "more than 64 members, must be adapted with BOOST_HANA_ADAPT_STRUCT");
};

}  // namespace detail

/// Whether BOOST_HANA_ADAPT_STRUCT (or BOOST_HANA_DEFINE_STRUCT) was said for `T`.
template <class T>
inline constexpr bool is_adapted = detail::adapted<T>;

/// Whether `T` can be a row: a plain struct, or an adapted one.
template <class T>
inline constexpr bool is_record = detail::has_members<T>;

/// The shape of a struct.
template <class T>
inline constexpr record_shape record_of{detail::name_of_type<T>(), detail::members<T>::shapes};

/// The struct that a pointer to member points into, and the member's type.
template <auto Member>
using owner_of = typename detail::member_pointer<decltype(Member)>::owner;
template <auto Member>
using type_of = typename detail::member_pointer<decltype(Member)>::type;

/// The ordinal of a member in its struct, or -1 where an adaptation leaves it out.
template <auto Member>
inline constexpr int ordinal_of = detail::members<owner_of<Member>>::ordinal(Member);

/// The ordinal of a member in `Record`, which may inherit it.
template <class Record, auto Member>
inline constexpr int ordinal_in = detail::members<Record>::ordinal(Member);

/// Calls `visit(integral constant ordinal, member)` for every member of an object, in order.
template <class T, class Visit>
constexpr void each_member(T& object, Visit&& visit) {
    detail::members<std::remove_const_t<T>>::with(object, [&](auto&... members) {
        [&]<std::size_t... I>(std::index_sequence<I...>) {
            (visit(std::integral_constant<std::size_t, I>{}, members), ...);
        }(std::make_index_sequence<sizeof...(members)>{});
    });
}
/// Calls `visit(integral constant ordinal, member pointer)` for every member of an adapted struct, in order.
template <class T, class Visit>
    requires is_adapted<T>
constexpr void each_member(Visit&& visit) {
    detail::members<T>::each(static_cast<Visit&&>(visit));
}

}  // namespace phantomdb
