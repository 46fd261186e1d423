/// @file Defines `portal`, a prepared statement with its parameters and rows. Private to the library.
#pragma once

#include <phantomdb/sql/session.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::sql {

class portal_rows;

/// A bound statement on its way: of the extended protocol, or a cursor of SQL.
class portal {
public:
    std::shared_ptr<prepared_statement const> statement;
    std::vector<value> parameters;
    std::shared_ptr<std::vector<result_column> const> columns;  ///< of the compiled query, or its own
    std::vector<std::int16_t> formats;                          ///< that the client wants its columns in
    bool returns_rows = false;
    std::shared_ptr<portal_rows> rows;  ///< once it has begun, unless all of them went to the client at once
    bool has_begun = false;
    std::string tag;  ///< of the run; for a SELECT, each fetch counts its own rows

    bool scrollable = true, hold = false, binary = false;
    bool committed = false;  ///< declared by a transaction before this one
    std::size_t depth = 0;   ///< savepoints that were open when it got its name
    std::int64_t created_at = 0;
    std::vector<row_key> row_keys;                        ///< in `rows`, behind `columns`
    std::shared_ptr<prepared_statement const> commented;  ///< what was bound, where `statement` is its `uncommented`
};

}  // namespace phantomdb::sql
