/// @file Defines `copy_condition`, the WHERE of COPY FROM. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::sql {

/// A query whose parameters are the columns of one row.
class copy_condition {
public:
    /// `copied`: ordinals of the columns in the input. Throws what is wrong with the condition.
    copy_condition(session_core& session, prepared_statement const& copy, schema::table_descriptor const& table,
                   std::vector<std::int16_t> copied);

    /// The copied columns, then the others that the condition names. The caller computes their defaults, once for a row.
    std::vector<std::int16_t> const& columns() const { return columns_; }
    /// `row` has a place for each column of the table.
    bool holds(schema::row_reference row);

private:
    void add_named_columns(ast condition, schema::table_descriptor const& table);

    session_core& session_;
    std::vector<std::int16_t> columns_;
    prepared_statement query_;
    std::vector<nullable_datum> parameters_;
};

}  // namespace phantomdb::sql
