/// @file Defines who may do what with a saga. Private to the library.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/instance/sagas/records.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// A typed saga belongs to whoever owns its database now.
inline schema::object_id owner_of_saga(session_context const& session, sagas::definition const& saga) {
    return saga.is_typed ? owner_of_database(session.catalog(), saga.database) : saga.owner;
}

/// May redefine, drop and grant it, and see and steer all that were started.
inline bool owns_saga(session_context const& session, sagas::definition const& saga) {
    return acts_for(session.catalog(), session.role, owner_of_saga(session, saga));
}

inline bool may_start_saga(session_context const& session, sagas::definition const& saga) {
    return owns_saga(session, saga) || std::ranges::any_of(saga.starters, [&](schema::object_id role) {
               return role == 0 || acts_for(session.catalog(), session.role, role);
           });
}

/// May see it, wait for it, cancel and retry it, and forget it once it is over.
inline bool may_see_saga(session_context const& session, sagas::definition const& saga, sagas::record const& one) {
    return owns_saga(session, saga) || (one.starter != 0 && acts_for(session.catalog(), session.role, one.starter));
}

}  // namespace phantomdb::sql
