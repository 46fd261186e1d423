/// @file Defines the window functions of the typed DSL, and their frames.
///
///     over(sum(col<&sale::quantity>), partition_by(col<&sale::shop>), order_by(col<&sale::day>), rows_between(preceding(6), current_row))
#pragma once

#include <phantomdb/query/verbs.hpp>

#include <cstddef>
#include <cstdint>

namespace phantomdb {

/// What the rows of a window have in common, for `over`.
template <query::dsl_value... Keys>
constexpr auto partition_by(Keys const&... keys) {
    return query::detail::make_verb(query::term_of(query::term_kind::group_by), keys...);
}
/// A function over the rows around each row: `over(sum(col<&sale::quantity>), partition_by(…), order_by(…))`.
template <query::dsl_expression Function, std::size_t... N, class... Change>
constexpr auto over(Function const& function, query::verb<N, Change> const&... window) {
    return query::as_expression_of<typename Function::cpp_type>(
        query::combine(query::term_of(query::term_kind::window), function, window...));
}
constexpr auto row_number() {
    return query::make_expression<std::int64_t>(query::term_of(query::term_kind::call, "row_number"));
}
constexpr auto rank() { return query::make_expression<std::int64_t>(query::term_of(query::term_kind::call, "rank")); }
constexpr auto dense_rank() {
    return query::make_expression<std::int64_t>(query::term_of(query::term_kind::call, "dense_rank"));
}

constexpr auto percent_rank() {
    return query::make_expression<double>(query::term_of(query::term_kind::call, "percent_rank"));
}
constexpr auto cume_dist() {
    return query::make_expression<double>(query::term_of(query::term_kind::call, "cume_dist"));
}
template <query::dsl_value Buckets>
constexpr auto ntile(Buckets const& buckets) {
    return query::make_expression(query::term_of(query::term_kind::call, "ntile"), buckets);
}

// `lag(value)`, `lag(value, distance)` and `lag(value, distance, default)`; `nth_value(value, n)`.
#define PHANTOMDB_DSL_WINDOW(name) \
    template <query::dsl_expression E, query::dsl_value... Values> \
    constexpr auto name(E const& e, Values const&... values) { \
        return query::make_expression<typename E::cpp_type>(query::term_of(query::term_kind::call, #name), e, \
                                                            values...); \
    }
PHANTOMDB_DSL_WINDOW(lag)
PHANTOMDB_DSL_WINDOW(lead)
PHANTOMDB_DSL_WINDOW(first_value)
PHANTOMDB_DSL_WINDOW(last_value)
PHANTOMDB_DSL_WINDOW(nth_value)
#undef PHANTOMDB_DSL_WINDOW

namespace query {

/// One end of a frame.
template <std::size_t N>
struct frame_end : fragment<N> {};

namespace detail {

template <class... Offset>
constexpr auto make_frame_end(frame_bound bound, Offset const&... offset) {
    term root = term_of(term_kind::frame_bound);
    root.ordinal = static_cast<std::int16_t>(bound);
    auto const terms = combine(root, to_expression(offset)...);
    return frame_end<terms.count>{terms};
}

template <std::size_t N, std::size_t M>
constexpr auto make_frame(frame_unit unit, frame_end<N> const& start, frame_end<M> const& end) {
    term root = term_of(term_kind::frame);
    root.ordinal = static_cast<std::int16_t>(unit);
    return verb<N + M + 1>{combine(root, start, end)};
}

}  // namespace detail
}  // namespace query

inline constexpr auto unbounded_preceding = query::detail::make_frame_end(query::frame_bound::unbounded_preceding);
inline constexpr auto current_row = query::detail::make_frame_end(query::frame_bound::current);
inline constexpr auto unbounded_following = query::detail::make_frame_end(query::frame_bound::unbounded_following);
template <query::dsl_value Offset>
constexpr auto preceding(Offset const& offset) {
    return query::detail::make_frame_end(query::frame_bound::preceding, offset);
}
template <query::dsl_value Offset>
constexpr auto following(Offset const& offset) {
    return query::detail::make_frame_end(query::frame_bound::following, offset);
}

/// The offsets of these frames count rows, values of the one sort key, and groups of peers.
template <std::size_t N, std::size_t M>
constexpr auto rows_between(query::frame_end<N> const& start, query::frame_end<M> const& end) {
    return query::detail::make_frame(query::frame_unit::rows, start, end);
}
template <std::size_t N, std::size_t M>
constexpr auto range_between(query::frame_end<N> const& start, query::frame_end<M> const& end) {
    return query::detail::make_frame(query::frame_unit::range, start, end);
}
template <std::size_t N, std::size_t M>
constexpr auto groups_between(query::frame_end<N> const& start, query::frame_end<M> const& end) {
    return query::detail::make_frame(query::frame_unit::groups, start, end);
}

}  // namespace phantomdb
