/// @file Defines `rule_check`, which looks for rows that break what only SQL can tell: CHECK conditions and generated columns.
///
/// What an expression gives may depend on more than the row: on the time, the time zone of a session, other settings. A row that
/// such a rule let in may break it now and be sound, so only rules that depend on nothing else are looked at.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <functional>
#include <string>

namespace phantomdb::sql {

class rule_check {
public:
    /// `catalog` is what `view` holds; all outlive the check. The transaction only reads.
    rule_check(exec::sql_transaction& transaction, exec::sql_view const& view, schema::catalog const& catalog)
        : transaction_(transaction), view_(view), catalog_(catalog) {}

    /// Reads the rows of a table, which must be sound, once; calls `found(problem)` for each row and rule that do not fit.
    /// `progress(rows)` is called now and then; what it throws ends the check.
    void run(schema::table_descriptor const& table, std::function<void(std::uint64_t)> const& progress,
             std::function<void(std::string)> const& found);

private:
    exec::sql_transaction& transaction_;
    exec::sql_view const& view_;
    schema::catalog const& catalog_;
    exec::row_numbers numbers_;
};

}  // namespace phantomdb::sql
