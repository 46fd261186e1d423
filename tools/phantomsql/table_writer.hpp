/// @file Defines `table_writer`, the interface of the formats that store typed values.
#pragma once

#include "queries.hpp"

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace phantomsql {

struct table_heading {
    std::vector<result_column> columns;  ///< Their types are those of `exported_type`.
    std::string title;
    std::string time_zone;  ///< It is the session's.
    bool has_header = true;
};

/// Writes results into one file, with memory that does not grow with their rows.
///
/// All functions throw `report` or `phantomdb::error`. A failure of `begin` leaves the earlier results intact. After any
/// other failure, the writer can only be destroyed.
class table_writer {
public:
    virtual ~table_writer() = default;
    virtual void begin(table_heading const& heading) = 0;
    virtual void row(std::span<phantomdb::nullable_datum const> values) = 0;
    /// Returns a sentence for each way in which the file differs from the result.
    virtual std::vector<std::string> end() = 0;
    /// Writes the rest of the file, after at least one result.
    virtual void finish() = 0;
};

std::unique_ptr<table_writer> make_parquet_writer(text_sink write);
/// Each result becomes a sheet.
std::unique_ptr<table_writer> make_workbook_writer(text_sink write);

}  // namespace phantomsql
