/// @file Defines `temporary_writes`: a read-only transaction may write its session's temporary tables. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

/// While it lives, the store takes the writes of a read-only transaction. The session stays read-only, so each statement
/// of a trigger or function is checked by itself.
class temporary_writes {
public:
    static bool are_allowed(session_core const& session, schema::object_id table) {
        auto const descriptor = session.catalog().table(table);
        return !session.routing().follows && descriptor && descriptor->schema == session.temporary.schema_id();
    }

    explicit temporary_writes(session_core& session)
        : session_(session), lifted_(session.modes.read_only && session.transaction()->is_read_only()) {
        if (lifted_) session_.transaction()->set_read_only(false);
    }
    ~temporary_writes() {
        if (lifted_ && session_.transaction()) session_.transaction()->set_read_only(session_.modes.read_only);
    }
    temporary_writes(temporary_writes const&) = delete;
    temporary_writes& operator=(temporary_writes const&) = delete;

private:
    session_core& session_;
    bool lifted_;
};

}  // namespace phantomdb::sql
