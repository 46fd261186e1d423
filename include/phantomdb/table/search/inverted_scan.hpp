/// @file Declares the scan of a search index for the rows that satisfy predicates.
#pragma once

#include <phantomdb/table/search/search_predicates.hpp>

namespace phantomdb::exec {

/// Passes exactly the matching rows to the sink. They come in key order if all columns of the index have postings.
/// See `search_request` for `needs_rows`.
flow_signal read_matches(search_predicates& predicates, bool needs_rows, stored_row_sink sink);

/// Estimates the number of matching rows from the first thousand. Returns nothing if the index cannot tell.
std::optional<double> estimate_matches(search_predicates& predicates);

}  // namespace phantomdb::exec
