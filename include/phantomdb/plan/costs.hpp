/// @file Defines what the steps of operators cost, in nanoseconds, with all pages in memory. `tools/bench plan` measures them.
#pragma once

namespace phantomdb::plan::costs {

inline constexpr double scanned_row = 30;        ///< in key order
inline constexpr double condition = 5;           ///< one comparison or other expression, for one row
inline constexpr double seek = 600;              ///< from the root of a tree to a key
inline constexpr double fetched_row = 300;       ///< from an index entry to its row, in batches
inline constexpr double decoded_entry = 40;      ///< from an index entry to the columns that it holds
inline constexpr double hashed_row = 80;         ///< kept for a hash join
inline constexpr double probed_row = 15;         ///< looked for in a hash table
inline constexpr double joined_row = 30;         ///< a pair that a join puts together
inline constexpr double grouped_row = 40;        ///< added to its group
inline constexpr double sort_step = 15;          ///< for each row and each halving
inline constexpr double subquery_run = 400;      ///< to start the operators of a subquery
inline constexpr double scored_text = 3000;      ///< to parse and stem a short text for BM25
inline constexpr double measured_vector = 300;   ///< to read a vector and compute its distance
inline constexpr double scanned_code = 15;       ///< for a row of a vector index
inline constexpr double vector_search = 20'000;  ///< to start the scan of a vector index

// A columnar table is scanned by vectors, but a single row has to be assembled with its neighbors first.
inline constexpr double scanned_column_row = 4, column_condition = 1, assembled_row = 30'000;

/// How much dearer a hash table of so many rows is than one that fits the processor's caches.
constexpr double cache_penalty(double rows) { return 1 + 2 * rows / (rows + 500'000); }

/// Sorting `rows`, of which the first `kept` are wanted.
constexpr double sort(double rows, double kept) {
    double halvings = 1;
    for (double n = kept; n > 1; n /= 2) ++halvings;
    return sort_step * (2 * rows + kept * halvings);
}

}  // namespace phantomdb::plan::costs
