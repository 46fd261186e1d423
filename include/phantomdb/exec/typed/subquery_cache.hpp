/// @file Defines `subquery_cache`, which keeps what a typed plan computes once: uncorrelated subqueries, and CTEs.
///
/// A nested subquery that reads only queries further out runs once for each of their rows, so each run of a subquery has
/// a cache of its own.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/ir.hpp>

#include <utility>

namespace phantomdb::exec {

/// Whether an expression of a typed query is a subquery that does not read the query around it. Its `detail` is the
/// number of enclosing queries that it does not read, counted from the inside (plan/typed_rewrites.hpp).
constexpr bool runs_once(query::expression const& e) { return e.relation != query::none && e.detail != query::none; }

/// Such an expression keeps its statistics in the outermost cache.
constexpr bool is_bm25(query::expression const& e) {
    return e.kind == query::expression_kind::call && e.function == function_id::bm25_score;
}

constexpr bool needs_subquery_cache(query::query_view const& q) {
    return holds_for_any(q.expressions, runs_once) || holds_for_any(q.expressions, is_bm25) ||
           holds_for_any(q.relations, [](query::relation const& r) {
               return r.kind == query::relation_kind::common || r.kind == query::relation_kind::recursive;
           });
}

/// It lives for one run of a query or subquery.
class subquery_cache {
public:
    subquery_cache() = default;
    explicit subquery_cache(subquery_cache* outer) : outer_(outer) {}
    subquery_cache(subquery_cache const&) = delete;
    subquery_cache& operator=(subquery_cache const&) = delete;
    ~subquery_cache() {
        while (entry* const first = first_) {
            first_ = first->next;
            first->destroy(first);
        }
    }

    /// Returns the cache of the outermost of `levels` nested queries, of which this cache's is the innermost.
    subquery_cache& outermost_of(query::node levels) { return levels > 1 ? outer_->outermost_of(levels - 1) : *this; }
    subquery_cache& outermost() { return outer_ == nullptr ? *this : outer_->outermost(); }

    /// Returns the state that is kept under `key`. The first call makes it and passes it to `fill`, which may use this cache.
    /// A key is the number of a relation, or a negative number, and always stands for the same type.
    template <class State, class Fill>
    State& state_of(query::node key, Fill const& fill) {
        for (entry* known = first_; known != nullptr; known = known->next) {
            if (known->key == key) return static_cast<holder<State>*>(known)->state;
        }
        auto* const added =
            new holder<State>{{key, first_, [](entry* old) { delete static_cast<holder<State>*>(old); }}, State()};
        first_ = added;
        fill(added->state);
        return added->state;
    }

private:
    struct entry {
        query::node key;
        entry* next;
        void (*destroy)(entry*);
    };
    template <class State>
    struct holder : entry {
        State state;
    };

    subquery_cache* outer_ = nullptr;
    entry* first_ = nullptr;
};

}  // namespace phantomdb::exec
