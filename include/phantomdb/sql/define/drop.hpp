/// @file Defines `dropping`: objects on their way out, with what depends on them. Private to the library.
#pragma once

#include <phantomdb/sql/define/object_parts.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// Collects targets, finds what depends on them, and removes all of it or refuses with 2BP01.
class dropping {
public:
    explicit dropping(session_context& session) : session_(session) {}

    void target(dropped_object object);
    /// Says nothing about what goes with the targets.
    void be_quiet() { quiet_ = true; }
    void execute(bool cascade);
    std::string description(dropped_object const& object) const;
    /// Throws for a part of a partition that can be dropped only with that of its parent.
    [[noreturn]] void refuse_attached(dropped_object const& part, dropped_object const& of_parent) const;

private:
    struct dependent {
        dropped_object object, on;
    };

    std::vector<dropped_object> users_of(object_parts const& parts, dropped_object const& object) const;
    void follow(object_parts const& parts, dropped_object const& object);
    bool goes_unasked(dropped_object const& object) const;
    void refuse_identity(dependent const& one) const;
    void remove(dropped_object const& object);
    void remove_table(schema::object_id id);

    session_context& session_;
    std::vector<dropped_object> targets_;
    std::vector<dependent> dependents_;
    std::set<dropped_object> going_;  ///< both
    std::set<schema::object_id> going_whole_;
    bool quiet_ = false;
};

/// Drops a column with all that depends on it.
void remove_column(session_context& session, schema::object_id table, std::string const& name);
void remove_foreign_key(session_context& session, schema::object_id table, std::string_view name);
/// Notes with the table `target`, if it is still there, that `from` has no foreign key to it any more.
void forget_reference(session_context& session, schema::object_id target, schema::object_id from);
/// Whether the foreign key goes with this index of the table: the oldest unique one over the columns that it refers to.
bool is_behind(schema::index_descriptor const& index, schema::table_descriptor const& table,
               schema::foreign_key_descriptor const& key);
/// 2BP01 if a foreign key needs this unique index; `what` names it.
void require_no_reference(session_context& session, schema::table_descriptor const& table,
                          schema::index_descriptor const& index, std::string const& what);

}  // namespace phantomdb::sql::ddl
