/// @file Defines what definitions do to rows: filling indexes, checking new constraints, rewriting tables. Private.
#pragma once

#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <functional>

namespace phantomdb::sql::ddl {

/// Adds the entries of index number `index` for every row. `is_new`: under its id nothing was written before. 23505.
void fill_index(session_context& session, schema::table_descriptor const& table, std::size_t index, bool is_new = true);
struct index_position {
    schema::object_id table;
    std::size_t index;
};
/// Does the same for new indexes without exclusion constraints, while writers continue: see `concurrent_build`.
void fill_indexes_concurrently(session_context& session, std::vector<index_position> const& indexes, bool is_reindex);
inline void note_waiting_writers(session_context& session) {
    session.note(severity::warning, errc::warning, "CONCURRENTLY is accepted, but writes to the table still block");
}
/// 23514 if a row breaks the check, 23503 if one has no target.
void verify_check(session_context& session, schema::table_descriptor const& table,
                  schema::check_descriptor const& check);
void verify_foreign_key(session_context& session, schema::table_descriptor const& table,
                        schema::foreign_key_descriptor const& key);
/// `verify_foreign_key` for every valid key that has the column, or refers to it.
void verify_keys_over(session_context& session, schema::table_descriptor const& table, std::size_t column);
/// 23502 if a row has a null there.
void verify_not_null(session_context& session, schema::table_descriptor const& table, std::size_t column);
/// Removes every key that begins with this id, in one record of the log. For who has the lock for definitions on it.
void erase_all(session_context& session, schema::object_id id);
/// Runs the deferred constraint checks that refer to stored rows of the table. Throws `object_in_use` if one of them does
/// not pass yet, or if a deferred trigger of the table is pending.
void run_pending_checks(session_context& session, schema::table_descriptor const& table);
using row_consumer = function_ref<void(schema::row_reference)>;
/// Inserts the rows of `source` into an emptied table, without triggers or foreign keys, and restarts its change feed.
void refill(session_context& session, schema::object_id table, function_ref<void(row_consumer)> source);
/// Gives what is written in place of a value; new bytes go to the arena.
using value_change = std::function<nullable_datum(sql_type, nullable_datum const&, arena&)>;
/// Writes every row and index entry anew from what `query`, run over the table as it was, gives for each of its columns, converted
/// as INSERT would. 23505 "could not create unique index".
/// The entries' keys are in the newest form.
void rewrite(session_context& session, schema::table_descriptor const& before, schema::table_descriptor const& after,
             std::string const& query, value_change const& change = {}, bool is_definition = false);
/// The same for the rows as they are.
void rewrite(session_context& session, schema::table_descriptor const& table, value_change const& change = {});
/// Writes every key that begins with this id again, as it is: what takes an object to another engine where the store
/// does not do it by itself. `progress` is told of keys done and of about how many there are.
void write_again(session_context& session, schema::object_id id, mvcc::move_progress const& progress);
/// Whether the store takes a table or one of its indexes to another engine by itself. What this transaction has made, it does not know.
bool is_moved_online(session_context& session, schema::object_id table, schema::object_id object);
/// Has the catalog's change of an object's engine leave its keys where they are: the store has moved them, or will.
void ask_for_engine(session_context& session, schema::object_id object, schema::engine wanted);
/// Of an object that was dropped while it moved: what the move has noted since.
void forget_engine(session_context& session, schema::object_id object);
/// Visits the newest rows that a table stores itself. The caller has locked it.
void each_stored_row(session_context& session, schema::table_layout const& layout,
                     function_ref<void(schema::row_reference)> visit);
/// Runs a query and shows its rows.
void each_row_of(session_context& session, prepared_statement const& source, std::span<nullable_datum const> parameters,
                 std::function<void(schema::row_reference)> const& visit);

}  // namespace phantomdb::sql::ddl
