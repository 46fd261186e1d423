/// @file Defines `scan_bounds`: the values that an access path is bounded by.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/pattern_kind.hpp>

#include <optional>

namespace phantomdb::exec {

struct call_context;    // functions/call_context.hpp
struct top_k_feedback;  // table/top_k_feedback.hpp

/// The predicates of a scan of a search index. Their operands are in `scan_bounds::equal`.
struct search_request {
    array_view<std::int32_t> steps;  ///< See plan/search_steps.hpp.
    call_context* context = nullptr;
    bool needs_rows = true;  ///< If it is false, the scan may return rows that have only their key and nulls.
    bool rechecks = true;    ///< If it is false, the scan returns all candidates, and its reader tests the predicates.
    top_k_feedback* feedback = nullptr;  ///< Without it, a vector index returns all rows.
};

/// Values for the bounds of an access path, in the order of the index's columns.
struct scan_bounds {
    array_view<nullable_datum> equal;
    std::optional<nullable_datum> lower, upper;
    bool lower_inclusive = false, upper_inclusive = false;
    pattern_kind pattern = pattern_kind::absent;  ///< `lower` is a pattern, whose prefix gives both bounds.
    std::uint32_t null_keys = 0;  ///< A bit marks each null in `equal` that finds nulls. Any other finds nothing.
    search_request const* search = nullptr;  ///< Without it, a search index returns no rows.
};

}  // namespace phantomdb::exec
