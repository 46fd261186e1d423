/// @file Defines `index_call_scope`, the state in which a session runs the user functions of an index.
#pragma once

#include <phantomdb/sql/routine/frame.hpp>

#include <optional>

namespace phantomdb::sql::pl {

/// While it lives, the session is read-only, keeps its snapshot, acts as the table's owner and has the index's settings.
///
/// A writer finds the entries of an old row by computing them again, so they must not depend on the session. That also
/// runs functions where PostgreSQL does not, such as in DELETE, so they must not get the privileges of the caller.
class index_call_scope {
public:
    index_call_scope(session_core& session, schema::table_descriptor const& table,
                     schema::index_descriptor const& index);
    index_call_scope(index_call_scope const&) = delete;
    index_call_scope& operator=(index_call_scope const&) = delete;
    ~index_call_scope();

private:
    session_core& session_;
    routine_surroundings owner_;
    std::size_t settings_mark_;
    exec::sql_view const* caller_view_;
    std::optional<exec::sql_view> own_view_;
    bool was_read_only_, was_in_index_;
};

}  // namespace phantomdb::sql::pl
