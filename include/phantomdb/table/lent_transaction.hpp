/// @file Defines `lent_transaction`: a running transaction on its way between the typed API, where it began, and a session of SQL.
#pragma once

#include <phantomdb/table/constraints/constraint_checks.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <memory>
#include <set>

namespace phantomdb::exec {

/// All that both sides have to know of the transaction. Whoever holds this runs its statements.
struct lent_transaction {
    std::unique_ptr<sql_transaction> transaction;
    std::unique_ptr<constraint_checks> checks;
    stored_catalog::shared catalog;                  ///< with what the transaction itself has defined
    own_definitions defined;                         ///< which that is
    std::set<schema::object_id> exclusive, written;  ///< tables locked for definitions, for writing
    taken_numbers numbers;                           ///< of sequences, that who lends it has taken
};

}  // namespace phantomdb::exec
