/// @file Defines `path_scan`, which finds the rows that have some value within bounds in a path index.
#pragma once

#include <phantomdb/table/index/index_method.hpp>

namespace phantomdb::exec {

/// One scan; borrows everything.
struct path_scan : index_reference, index_scan {
    using row_sink = stored_row_sink;

    /// Gives each matching row once, and perhaps others: the plan keeps the conditions as a filter.
    flow_signal read(row_sink sink) const;
};

}  // namespace phantomdb::exec
