/// @file Defines `debugged_plan`: the operators of a statement in the debugger, with their columns and last rows. Private to the library.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/plan/operator_list.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::sql::debug {

inline constexpr std::size_t sample_rows_max = 20;

/// As EXPLAIN lists them, but with tables before their aliases: "Seq Scan on plays p".
std::vector<plan::listed_operator> operators_of(name_context const& session, compiled_query const& query);

struct debugged_operator : plan::listed_operator {
    bool passes_chunks = false;  ///< the inner side of a lookup join does not
    std::vector<plan::column_name> names;
    std::vector<sql_type> types;
    std::vector<std::size_t> positions;  ///< in its chunks, which also hold keys of rows

    exec::tuple_store sample;
    std::vector<std::uint64_t> sample_numbers;  ///< of these rows among all that it has passed, from 1

    /// Replaces the sample by some rows of a chunk, given by their places among the selected ones.
    void keep(exec::chunk const& rows, std::span<std::size_t const> places, std::uint64_t rows_before);
};

class debugged_plan {
public:
    debugged_plan() = default;
    /// 42501 unless the session's role could select every column that passes through the plan, also below views.
    debugged_plan(session_core const& session, compiled_query const& query);

    std::vector<debugged_operator> const& all() const { return operators_; }
    /// 22023 unless the statement can stop at the operator of this number.
    debugged_operator& stop_at(int number);
    /// 0 for a node that EXPLAIN does not show.
    int number_of(query::node plan_node) const;
    /// "operator 3 (Hash Join)"
    std::string title(int number) const;

private:
    std::vector<debugged_operator> operators_;
    std::vector<int> numbers_;  // by plan node
};

/// A condition in SQL over the columns of one operator. It runs in the session of whoever asks, with that session's rights.
class row_condition {
public:
    /// Throws what binding the condition throws; 0A000 if it would change or lock rows.
    row_condition(session_core& session, debugged_operator const& source, std::string const& condition);

    /// `rows` has the columns that the operator shows.
    bool holds(exec::tuple_store const& rows, std::size_t row);

private:
    session_core& session_;
    prepared_statement test_;
    std::vector<nullable_datum> cells_;
};

}  // namespace phantomdb::sql::debug
