/// @file Defines `path_scan`, which finds the rows that have some value within bounds in a path index.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/storage/slice.hpp>
#include <phantomdb/table/flow_signal.hpp>
#include <phantomdb/table/scan_bounds.hpp>

#include <span>

namespace phantomdb::exec {

struct key_span;  // table/table_access.hpp

/// One scan; borrows everything.
struct path_scan {
    using row_sink = function_ref<flow_signal(std::span<storage::slice const>)>;

    schema::table_layout const& layout;
    schema::table_layout::index const& index;
    plan::access access;
    bool reverse;
    function_ref<bool(key_span const&)> has_entries;
    function_ref<flow_signal(key_span const&, row_sink)> follow_entries;

    /// Gives each matching row once, and perhaps others: the plan keeps the conditions as a filter.
    flow_signal read(scan_bounds const& bounds, row_sink sink) const;
};

}  // namespace phantomdb::exec
