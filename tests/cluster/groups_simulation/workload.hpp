/// @file Declares the transactions that simulated clients run.
#pragma once

#include "cluster/groups_simulation/session.hpp"

namespace phantomdb::test::groups {

/// Runs the statements of a random transaction. Returns whether it is to be committed.
///
/// A statement that deletes a row also writes one, so that the judge can tell whose deletion a log entry has.
bool run_random_statements(world& context, session& client);

/// Reads one row, as a client does that has just been told of its commit.
void look_at_row(world& context, session& client, row_key key);

/// Writes one row in a statement of its own. For an index entry, it writes the account.
void overwrite_row(session& client, row_key key);

/// Reads all tables and updates all accounts.
void touch_all_rows(world& context, session& client);

}  // namespace phantomdb::test::groups
