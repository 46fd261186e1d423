/// @file Defines `advance`, one attempt at the current step of a saga, and `step_host`, which runs it. Private to the library.
///
/// 1. Read record and definition as they are committed.
/// 2. In the host's transaction, lock both without waiting, and make sure that they are still what was read.
/// 3. Run the step, write the next record, commit. Step and record are durable together or not at all; in a cluster the commit is
///    refused if another node has led the record's Raft group since the lock was taken.
/// 4. After a failure, note it in a new transaction, but only if the record is still the same: a commit that reported an error may
///    have happened. What other transactions or the cluster have caused is a conflict, and no failure of the step.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/instance/sagas/records.hpp>

#include <atomic>
#include <cstdint>
#include <string>

namespace phantomdb::sagas {

/// Thrown by a host that did not call the step, as the state is not of the saga's type.
struct unreadable_state : error {
    using error::error;
};

/// Thrown by a host that can run no saga of a definition now.
struct unfit_host : error {
    using error::error;
};

/// Runs steps on one thread: statements in a session, or functions of a program.
class step_host {
public:
    virtual ~step_host() = default;

    /// Called before an attempt. What it throws is no failure of the step, and is not counted.
    virtual void prepare(definition const&) {}
    /// The transaction stays where it is until `commit` or `rollback`.
    virtual exec::sql_transaction& begin(definition const& saga) = 0;
    /// Runs the current step of `one`, or its undo, and returns the new state.
    virtual std::string run(step_definition const& step, record const& one) = 0;
    virtual void commit() = 0;
    /// Also called where no transaction is open.
    virtual void rollback() noexcept = 0;
    /// There is no work: gives back what is kept for the next step.
    virtual void rest() noexcept {}

    // From any thread.

    /// Asks the running step and all later ones to stop.
    virtual void interrupt() noexcept = 0;
    virtual std::int32_t session_number() const { return 0; }
};

/// What outside calls are to send along: the same for every attempt at a step and at its undo.
inline std::string token_of(record const& one) { return one.id + '/' + one.path.back(); }

/// The exception that is being handled, whatever its type.
error current_failure();

enum class attempt_outcome : std::uint8_t {
    goes_on,            ///< more can be done at once
    conflict,           ///< with another transaction or another leader; nothing is noted
    rests,              ///< nothing is due
    record_locked,      ///< by a transaction that is open
    definition_locked,  ///< the same, for all of its sagas
};

/// Throws `unfit_host`, and where not even the failure of the step could be noted. Conflicts are noted as failures unless
/// `forgives_conflict`; nothing is once `is_stopping` is set.
attempt_outcome advance(data_directory::engine& parts, step_host& host, std::string const& record_key,
                        bool forgives_conflict, std::atomic<bool> const& is_stopping);

}  // namespace phantomdb::sagas
