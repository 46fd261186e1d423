/// @file Defines `dropping`: objects on their way out, with what depends on them. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

enum class object_kind : std::uint8_t {
    table,
    view,
    sequence,
    schema,
    type,
    column,
    foreign_key,
    check,
    column_default,
    domain_check,
    routine,
    trigger,
    statistics
};

/// `id` is the table's or domain's for columns, constraints and defaults; `name` theirs.
struct dropped_object {
    object_kind kind = object_kind::table;
    schema::object_id id = 0;
    std::string name;
};

/// Collects targets, finds what depends on them, and removes all of it or refuses with 2BP01.
class dropping {
public:
    explicit dropping(session_core& session) : session_(session) {}

    void target(dropped_object object);
    /// Something that goes with a target although nothing of the kinds above leads to it.
    void depend(dropped_object object, dropped_object const& on);
    /// Says nothing about what goes with the targets.
    void be_quiet() { quiet_ = true; }
    void execute(bool cascade);
    std::string description(dropped_object const& object) const;

private:
    bool contains(dropped_object const& object) const;
    void follow(dropped_object const& object);
    void follow_type(dropped_object const& object);
    void follow_sequence(schema::object_id sequence, dropped_object const& object);
    void follow_text(schema::object_id id_in_text, dropped_object const& object);
    void follow_domains(dropped_object const& object, std::function<bool(std::string const&)> const& names_it);
    void remove(dropped_object const& object);
    void remove_table(schema::object_id id);

    session_core& session_;
    std::vector<dropped_object> targets_, dependents_;
    std::vector<std::string> lines_;
    bool quiet_ = false;
};

/// Drops a column with all that depends on it.
void remove_column(session_core& session, schema::object_id table, std::string const& name);
void remove_foreign_key(session_core& session, schema::object_id table, std::string_view name);
/// Notes with the table `target`, if it is still there, that `from` has no foreign key to it any more.
void forget_reference(session_core& session, schema::object_id target, schema::object_id from);
/// Whether the foreign key goes with this index of the table: the oldest unique one over the columns that it refers to.
bool is_behind(schema::index_descriptor const& index, schema::table_descriptor const& table,
               schema::foreign_key_descriptor const& key);
/// 2BP01 if a foreign key needs this unique index; `what` names it.
void require_no_reference(session_core& session, schema::table_descriptor const& table,
                          schema::index_descriptor const& index, std::string const& what);

}  // namespace phantomdb::sql::ddl
