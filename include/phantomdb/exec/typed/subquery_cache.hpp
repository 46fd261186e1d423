/// @file Defines `subquery_cache`, which keeps the rows of the subqueries that a typed plan must run only once.
///
/// SQL runs an uncorrelated subquery once for a statement. A typed plan runs a subquery for each outer row, which gives the same
/// result unless the subquery calls a volatile function. Only those subqueries are cached. A nested subquery that reads only
/// queries further out runs once for each of their rows, so each run of a subquery has a cache of its own.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/exec/typed/value.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/datum.hpp>

#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Whether an expression of a typed query is a subquery with a volatile function that does not read the query around it.
/// `lower_subquery` sets its `detail` to the number of enclosing queries that it does not read, counted from the inside.
constexpr bool runs_once(query::expression const& e) { return e.relation != query::none && e.detail != query::none; }

constexpr bool needs_subquery_cache(array_view<query::expression> expressions) {
    for (query::expression const& e : expressions) {
        if (runs_once(e)) return true;
    }
    return false;
}

/// It lives for one run of a query or subquery.
class subquery_cache {
public:
    subquery_cache() = default;
    explicit subquery_cache(subquery_cache* outer) : outer_(outer) {}

    /// Returns the cache of the outermost of `levels` nested queries, of which this cache's is the innermost.
    subquery_cache& outermost_of(query::node levels) { return levels > 1 ? outer_->outermost_of(levels - 1) : *this; }

    /// Returns the values of a subquery's column. The first call for a subquery gets them from `compute(arena&)`, which copies
    /// borrowed text into the arena and may use this cache for nested subqueries.
    template <class Compute>
    array_view<nullable_datum> values_of(query::node subquery, Compute const& compute) {
        for (entry const& one : entries_) {
            if (one.subquery == subquery) return one.values;
        }
        entry computed{subquery, compute(memory_)};
        return entries_.emplace_back(std::move(computed)).values;
    }

private:
    struct entry {
        query::node subquery;
        std::vector<nullable_datum> values;
    };

    subquery_cache* outer_ = nullptr;
    std::vector<entry> entries_;
    arena memory_;
};

/// A row of a cached subquery, which has one column of type `T`.
template <class T>
struct cached_row {
    nullable_datum cell;

    template <query::node, query::node>
    nullable<T> get() const {
        return from_nullable_datum<T>(cell);
    }
};

}  // namespace phantomdb::exec
