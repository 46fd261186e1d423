/// @file Defines `saga_service`, which runs the sagas that are defined in SQL, and what the rest of SQL asks of sagas. Private to the
/// library. What they share with typed sagas is in instance/sagas/.
#pragma once

#include <phantomdb/instance/sagas/worker_pool.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// One for an instance, for all of its databases. It has no thread while there is no saga.
class saga_service {
public:
    /// Runs nothing before `configure`.
    explicit saga_service(instance::shared_state& shared);
    /// Takes over `phantomdb.saga_workers`.
    void configure();
    /// Returns once no step runs, and none will.
    void stop() { workers_.stop(); }

private:
    instance::shared_state& shared_;
    sagas::worker_pool workers_;
};

/// The statements of a step, with its parameters: $1 the state, $2 the token, $3 the key. 42601, and 0A000 for other statements than
/// queries and changes of rows.
std::vector<prepared_statement> statements_of_step(std::string const& text);

/// Answers a function of query/function_saga_list.hpp.
nullable_datum call_saga_function(session_core& session, function_id which, exec::call_context& context,
                                  std::span<nullable_datum const> arguments);

// ---- for statements about databases and roles ----

/// 55006 where sagas are not over, unless `force`.
void drop_sagas_of_database(session_context& session, schema::object_id database, bool force);
/// The database and the name of each saga that a role owns.
std::vector<std::pair<schema::object_id, std::string>> sagas_owned_by(session_context& session, schema::object_id role);
/// REASSIGN OWNED, or without an heir DROP OWNED, in the session's database. 55006 as `phantom.drop_saga`.
void disown_sagas(session_context& session, schema::object_id role, std::optional<schema::object_id> heir);

}  // namespace phantomdb::sql
