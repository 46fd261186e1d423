/// @file Defines `predicate_type`, which turns a constant predicate into a type that depends only on its value.
///
/// A `constexpr` variable in a header is a different object in each source file. A schema that named that object in a
/// template argument would be a different type in each file, and functions that take its database would not link.
#pragma once

#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/query/term.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace phantomdb::query {

namespace detail {

/// Holds one term. The pointers are arguments of their own, so that the type is private to a file if their targets are.
template <fixed_string Text, record_shape const* Record, table_shape const* Table, term_kind Kind, bool Flag,
          bool Absent, join_kind Join, std::int16_t Arity, std::int16_t Ordinal, std::int32_t Size, type_id Type,
          std::int32_t Modifier, std::uint64_t Low, std::uint64_t High>
struct term_constant {
    static constexpr term value() {
        return {Kind,        Flag,  Absent, Join, Arity, Ordinal, Size, {Type, Modifier},
                Text.view(), Table, Record, Low,  High};
    }
};

template <class... Terms>
struct predicate_constant {
    static constexpr std::array<term, sizeof...(Terms)> terms{Terms::value()...};
};

/// Returns a copy of a term's text, which has `Size` bytes.
template <std::size_t Size>
constexpr fixed_string<Size + 1> text_constant(term const& source) {
    // This binding stops compiling when `term` gets a member that `term_constant` would lose.
    [[maybe_unused]] auto const& [kind, flag, absent, join, arity, ordinal, size, type, text, table, record, low,
                                  high] = source;
    fixed_string<Size + 1> copy;
    for (std::size_t i = 0; i < Size; ++i) copy.characters[i] = text[i];
    return copy;
}

template <auto const& Predicate, std::size_t Index>
struct term_at {
    static constexpr term source = Predicate.terms[Index];
    using type = term_constant<text_constant<source.text.size()>(source), source.record, source.table, source.kind,
                               source.flag, source.absent, source.join, source.arity, source.ordinal, source.size,
                               source.type.id, source.type.modifier, source.low, source.high>;
};

template <auto const& Predicate, class Indexes = std::make_index_sequence<Predicate.terms.size()>>
struct terms_of;
template <auto const& Predicate, std::size_t... Indexes>
struct terms_of<Predicate, std::index_sequence<Indexes...>> {
    using type = predicate_constant<typename term_at<Predicate, Indexes>::type...>;
};

}  // namespace detail

/// A type whose static member `terms` is a copy of the terms of `Predicate`. Equal predicates have the same type.
template <auto const& Predicate>
using predicate_type = typename detail::terms_of<Predicate>::type;

}  // namespace phantomdb::query
