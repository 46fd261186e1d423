/// @file Declares the scan of a search index in the order of a distance.
#pragma once

#include <phantomdb/table/search/search_predicates.hpp>

namespace phantomdb::exec {

/// Passes all rows that satisfy the other conjuncts to the sink, in ascending order of the first one, with nulls last. It does
/// only the work for the rows that the sink takes, so a filter above it never shortens a top-k result.
flow_signal read_nearest(search_predicates& predicates, stored_row_sink sink);

}  // namespace phantomdb::exec
