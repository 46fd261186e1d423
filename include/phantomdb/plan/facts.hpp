/// @file Defines what the planner knows of tables: their keys, and how many rows they have.
#pragma once

#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/pattern_kind.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb::plan {

/// The predicates and computed keys of a table's indexes, known at run time only. Such a key counts as a column beyond the row key.
class index_expressions {
public:
    /// The column that stands for an expression over `source`, or none.
    virtual query::node column_of(query::query_view const& q, query::node source, query::node expression) const = 0;
    virtual std::string_view text_of(query::node column) const = 0;
    /// Whether a partial index has all rows of `source` for which the conjuncts hold.
    virtual bool covers(query::query_view const& q, query::node source, std::size_t index,
                        array_view<query::node> conjuncts) const = 0;
    /// Whether the conjunct holds for all rows of a partial index. It takes the source, the index and the conjunct.
    virtual bool guarantees(query::query_view const&, query::node, std::size_t, query::node) const { return false; }

protected:
    constexpr index_expressions() = default;
    constexpr ~index_expressions() = default;
};

/// A column of a GIN, GiST or BM25 index.
struct search_key_facts {
    std::int16_t column = 0;
    std::string_view operators;  ///< The names of the operators that it serves are separated by spaces.
    bool is_prefix = false;      ///< It restricts the other columns' entries, so it serves no predicate within an OR.
    bool has_postings = false;   ///< Its rows come in the order of the primary key.
    std::uint32_t index_id = 0;  ///< A BM25 score names its index by this ID. It is 0 in typed queries.
};

/// An index as the planner sees it.
struct index_facts {
    growing_array<std::int16_t> columns;
    growing_array<std::uint8_t> descending;  ///< truth values
    growing_array<std::uint8_t> nulls_first;
    bool unique = false;
    bool primary = false;                            ///< the table itself is ordered by this key
    bool hashed = false;                             ///< finds rows by equality on all columns and in no other way
    bool ends_with_row_key = false;                  ///< the key of the row follows `columns` in each entry
    bool partial = false;                            ///< all of the above holds only for the rows that it covers
    double entries = 0;                              ///< of a partial index
    index_expressions const* expressions = nullptr;  ///< if a key is computed
    /// Only a search index has these. It has no `columns`, and counts as `partial`.
    growing_array<search_key_facts> search_keys{};
    bool can_cover = false;  ///< It serves index-only scans that read no columns but `covered`.
    growing_array<query::node> covered{};
    bool is_columnar =
        false;               ///< It serves only full scans of `covered`. It has no `columns`, and counts as `partial`.
    bool is_vector = false;  ///< It is a search index that serves only `access::candidates`.
};

/// What is known of the values in a table. Asked only where a plan depends on it, as finding it out takes time.
class value_facts {
public:
    /// Distinct values of a column; 0: not known.
    virtual double distinct(std::int16_t column) const = 0;
    /// Distinct combinations of the values of several columns, in any order; 0: not known.
    virtual double distinct_together(array_view<std::int16_t>) const { return 0; }
    /// Share of the rows in which a column is null.
    virtual double null_share(std::int16_t) const { return 0; }
    /// Returns the selectivity of the range that a pattern gives a key column: 0 if it is narrow, 1 if it may be all keys.
    virtual double prefix_share(query::query_view const&, std::int16_t, query::node, pattern_kind kind) const {
        return kind == pattern_kind::prefix ? 0 : 1;
    }
    /// Share of the rows for which all conjuncts hold; 0: not known. The conjuncts use columns of the given source alone, which reads this
    /// table, and hold neither subqueries nor volatile functions.
    virtual double share(query::query_view const&, query::node, array_view<query::node>) const { return 0; }

protected:
    constexpr value_facts() = default;
    constexpr ~value_facts() = default;
};

/// A key of path indexes.
struct path_facts {
    std::int16_t key = 0;       ///< its number among `index_facts::columns`
    std::int16_t document = 0;  ///< the table's column
    std::string_view path;
};

/// A table as the planner sees it. `rows` is an estimate; 0 means nothing is known (typed queries at build time).
struct table_facts {
    growing_array<index_facts> indexes;
    double rows = 0;
    growing_array<double> distinct;       ///< distinct values per column, empty or 0 where unknown
    growing_array<double> null_shares;    ///< per column, empty where unknown
    value_facts const* values = nullptr;  ///< knows those; null: nobody does
    /// Whoever runs the plan can read an index for each of several values, and up to what a subquery gives.
    bool takes_any_bound = false;
    bool has_run_time_scans = false;                 ///< The planner considers IS NULL, patterns and index-only scans.
    index_expressions const* expressions = nullptr;  ///< if an index is partial or has a computed key
    growing_array<path_facts> paths{};
    bool is_columnar = false;
    double distance = 0;          ///< nanoseconds that a scan waits for other nodes
    bool is_partitioned = false;  ///< Only scans that name a B-tree index have an order, and only by its own columns.
};

}  // namespace phantomdb::plan
