/// @file Defines `arrow_column`, a column of a result in Arrow's format.
#pragma once

#include "column.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::c_api {

/// Borrows the buffers of its `stored_column` that already have Arrow's layout, and owns the others.
struct arrow_column {
    std::string name;
    std::string format;
    std::int64_t length = 0, null_count = 0;
    std::vector<void const*> buffers;
    std::vector<arrow_column> children;

    buffer validity, converted;
    std::unique_ptr<stored_column> elements;  ///< of all arrays in the column
};

/// Throws an error of class 22 for a value that the column's Arrow type cannot hold.
arrow_column to_arrow(stored_column const& column, format_settings const& formats);

}  // namespace phantomdb::c_api
