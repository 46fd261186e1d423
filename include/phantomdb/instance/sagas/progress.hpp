/// @file Defines how a saga moves: pure functions from a record to the next. Private to the library.
///
///     running ── all steps done ──▶ done
///        │ a refusal, the deadline, the last attempt, a cancel
///        ▼
///     undoing ── all begun steps undone ──▶ undone
///
/// A step whose transaction failed has left nothing in the database, so its undo does not run. That of an outside step does: the
/// call may have arrived. An undo is never given up.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/instance/sagas/records.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::sagas {

/// Whether `saga` has the steps that `one` has begun, in their order, with the undo that it needs.
bool can_continue(definition const& saga, record const& one);

// The rest is for records that are not over, and that `saga` can continue.

step_definition const& current_step(definition const& saga, record const& one);
bool is_overdue(definition const& saga, record const& one, std::int64_t now);

/// The current step, or its undo, has been done.
record after_success(definition const& saga, record one, std::int64_t now);
/// It has failed: the saga pauses or turns back.
record after_failure(definition const& saga, record one, error const& failure, std::int64_t now);
/// A running saga turns back. `may_have_run` is false where the current step was certainly never called.
record turned_back(definition const& saga, record one, std::string reason, std::int64_t now, bool may_have_run = true);
record after_deadline(definition const& saga, record one, std::int64_t now);

}  // namespace phantomdb::sagas
