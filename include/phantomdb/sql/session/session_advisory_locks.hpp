/// @file Defines `session_advisory_locks`, the advisory locks of a session. Private to the library.
#pragma once

#include <phantomdb/instance/system/advisory_locks.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

/// Ends the session when it loses an advisory lock, because nothing else would tell its client.
///
/// The session owns it, and its thread uses `locks`. Any thread may call `link_lost`.
class session_advisory_locks final : public mvcc::loss_listener {
    session_core& session_;  // It is declared first, because a link can report a loss until `locks` is destroyed.

public:
    explicit session_advisory_locks(session_core& session) : session_(session) {}

    void link_lost() noexcept override { session_.interrupt(mvcc::interrupt_reason::shutdown); }

    advisory_locks locks;
};

}  // namespace phantomdb::sql
