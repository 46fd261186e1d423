/// @file Defines workloads: concurrent sessions whose transactions must keep an invariant, whatever their timing.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compare/generation/random_source.hpp"
#include "support/postgres.hpp"

namespace phantomdb::compare {

inline constexpr std::string_view isolation_levels[] = {"read committed", "repeatable read", "serializable"};

/// One connection of a workload. Only the thread of its session uses it.
class workload_session {
public:
    /// Throws std::runtime_error if it cannot connect.
    workload_session(std::string const& connection, std::string_view isolation, std::uint64_t seed);

    /// Returns the result of a statement. After a serialization failure or a deadlock it throws an exception that
    /// `run_workload` answers by running the transaction again. Throws std::runtime_error for any other error.
    test::sql_result run(std::string const& text);

    /// Returns a random integer of this range as SQL text.
    std::string number(int first, int last) { return std::to_string(random.between(first, last)); }

    bool is_read_committed() const { return is_read_committed_; }

    random_source random;

private:
    test::sql_client client_;
    bool is_read_committed_;
};

/// Runs one transaction to its end, and returns how much it has added to the workload's `tally`.
using workload_transaction = std::function<int(workload_session&)>;

struct workload {
    std::string name;
    std::vector<std::string> setup;              ///< The statements that create and fill the tables.
    std::string tables;                          ///< The list for DROP TABLE.
    std::vector<workload_transaction> sessions;  ///< Each session repeats its transaction.
    std::string violations;                      ///< A query that returns no row in any snapshot.
    std::string tally;     ///< A query whose final value is the sum of what the committed transactions returned.
    std::string progress;  ///< A query that is true in the end, unless the invariant holds because nothing was done.
};

/// Returns the queue in three forms, and the bank and the invoice numbers in two forms each.
std::vector<workload> const& workloads();

/// Has each session commit or roll back `transactions` transactions, and returns the violations found, one per line.
/// The invariant is checked during the run and, through every connection string, after it. The sessions take the
/// strings of `connections` in turn. Throws std::runtime_error if the tables cannot be created or dropped.
std::string run_workload(workload const& load, std::vector<std::string> const& connections, std::string_view isolation,
                         int transactions);

}  // namespace phantomdb::compare
