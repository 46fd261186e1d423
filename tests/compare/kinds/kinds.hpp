/// @file Defines the kinds of statements that are generated. A new kind is a function in one of the files beside this one and a
/// line in kinds.cpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compare/running/round.hpp"

namespace phantomdb::compare {

/// Where a kind may run. A cursor keeps PostgreSQL from changing the definition of its tables.
enum class place { alone, in_transaction, beside_cursor };

struct kind {
    std::string_view name;
    void (*run)(round&);
    place runs = place::beside_cursor;
};

/// All of them.
std::vector<kind> const& kinds();

/// Returns the kind of that name. Throws std::invalid_argument, with a list of the names, if there is none.
kind const& kind_named(std::string_view name);

/// Creates the tables that a round begins with.
void create_tables(round&);

/// Inserts `count` rows with values for all columns that take one.
void insert_rows(round&, std::string const& into, int count);

/// " on delete … on update …" and when it is checked, by chance.
std::string reference_actions(round&);

/// @name inserts.cpp
/// @{
void insert_values(round&);
void insert_query(round&);
void upsert(round&);
/// @}

/// @name changes.cpp
/// @{
void update_rows(round&);
void update_keys(round&);
void delete_rows(round&);
void change_in_cte(round&);
void move_rows(round&);
/// @}

/// @name joined_changes.cpp
/// @{
void update_from(round&);
void update_from_one(round&);
void merge_rows(round&);
void delete_using(round&);
void delete_using_one(round&);
/// @}

/// @name queries.cpp
/// @{
void select_joined(round&);
void select_subqueries(round&);
void select_ordered(round&);
void select_distinct(round&);
void select_aggregates(round&);
void select_windows(round&);
void select_set_operation(round&);
void select_cte(round&);
void select_recursive(round&);
void select_for_update(round&);
/// @}

/// @name nested_queries.cpp
/// @{
void select_nested(round&);
/// Switches some of the planner's rewrites off, by chance.
void choose_rewrites(round&);
/// @}

/// @name prepared.cpp
/// @{
void parameters_in_query(round&);
void parameters_in_change(round&);
void execute_prepared(round&);
/// @}

/// @name transactions.cpp
/// @{
void transaction(round&);
void cursor(round&);
/// @}

/// @name sessions.cpp
/// @{
void wait_for_rows(round&);
void wait_for_key(round&);
void wait_for_reference(round&);
void take_from_queue(round&);
void read_old_rows(round&);
/// @}

/// @name lock_waits.cpp
/// @{
void recheck_two_sessions(round&);
void recheck_three_sessions(round&);
void wait_in_chain(round&);
void merge_after_wait(round&);
void wait_for_table(round&);
/// @}

/// @name modifying_ctes.cpp, lateral_unions.cpp, volatile_calls.cpp, alter_clauses.cpp
/// @{
void modifying_ctes(round&);
void lateral_unions(round&);
void volatile_calls(round&);
void alter_several_clauses(round&);
void alter_with_pending_checks(round&);
/// @}

/// @name tables.cpp, definitions.cpp
/// @{
void create_table(round&);
void create_index(round&);
void drop_index(round&);
void add_column(round&);
void drop_column(round&);
void alter_column(round&);
void add_constraint(round&);
void truncate(round&);
void set_access_method(round&);
void drop_table(round&);
void rename(round&);
void use_view(round&);
void table_from_query(round&);
/// @}

}  // namespace phantomdb::compare
