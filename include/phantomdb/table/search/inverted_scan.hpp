/// @file Declares the scan of a search index for the rows that satisfy predicates.
#pragma once

#include <phantomdb/table/scan_bounds.hpp>
#include <phantomdb/table/search/search_predicates.hpp>

namespace phantomdb::exec {

/// Passes exactly the matching rows to the sink. They come in key order if all columns of the index have postings.
/// The request can waive the columns of the rows, or the rechecks.
flow_signal read_matches(search_predicates& predicates, search_request const& request, stored_row_sink sink);

/// Estimates the number of matching rows from the first thousand. Returns nothing if the index cannot tell.
std::optional<double> estimate_matches(search_predicates& predicates);

}  // namespace phantomdb::exec
