/// @file Defines `columnar_scan`, which reads a columnar table or index in the order of its key, a vector at a time.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/dynamic_bounds.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>
#include <phantomdb/table/table_access.hpp>

namespace phantomdb::exec {

/// It reads rows, as `table_scan` does, where the statement's view has no `column_cursor`. So it can read a morsel of any table.
struct columnar_scan {
    table_reader reader;  ///< It reads the whole table or a range of its primary key, forward.
    dynamic_bounds bounds;
    stored_chunks rows;
    bool is_whole_table;
    bool keeps_order;                  ///< Otherwise changed rows may come later, which keeps the vectors whole.
    key_span const* morsel = nullptr;  ///< If it is set, it replaces the bounds.

    flow_signal run(dynamic_context& context, chunk_sink sink);
};

}  // namespace phantomdb::exec
