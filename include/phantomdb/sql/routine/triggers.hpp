/// @file Defines `running_statement`, which fires the triggers of one statement in PostgreSQL's order.
///
/// 1. BEFORE STATEMENT, once for each table and kind of change.
/// 2. For each row BEFORE ROW, by name; then generated columns, checks and the write. AFTER ROW is queued if its WHEN holds now.
/// 3. AFTER STATEMENT is queued.
/// 4. The queue runs, in turns with the foreign keys of the same rows. Their actions do steps 1 to 3, and so add to its end.
/// 5. Deferred constraint triggers run before the commit.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/trigger_events.hpp>
#include <phantomdb/table/writer.hpp>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

/// Lives on the stack while a statement runs. Takes no memory unless a table has triggers.
class running_statement final : public exec::trigger_events {
public:
    /// `changed_tables` is borrowed.
    running_statement(session_core& session, std::span<schema::object_id const> changed_tables);
    running_statement(running_statement const&) = delete;
    running_statement& operator=(running_statement const&) = delete;
    ~running_statement();

    /// For the statement's writer.
    exec::writer_surroundings writing();
    /// Steps 1 and 3 for all changes of a query.
    void begin_query(compiled_query const& query);
    void end_query(std::size_t turn);
    /// How the statement uses tables; `begin_query` sets it. The span is borrowed.
    std::span<relation_use const> uses() const { return uses_; }
    void set_uses(std::span<relation_use const> of_statement) { uses_ = of_statement; }

    /// A foreign key that is being enforced for a changed or deleted parent row.
    struct referential_action {
        schema::object_id caller = 0;  ///< the session's role before `as_owner`
    };
    /// Returns null outside of `as_owner`.
    referential_action const* running_action() const { return action_; }

    /// 55006 if this statement, or one around it, writes to a table that `is_meant`.
    void refuse_use(std::string const& command, function_ref<bool(schema::object_id)> is_meant) const;

    void begin_rows(schema::table_layout const& layout, schema::trigger_event event,
                    std::vector<std::int16_t> const& assigned) override;
    void end_rows(schema::table_layout const& layout, schema::trigger_event event, std::size_t turn) override;
    bool before_row(schema::table_layout const& layout, std::string_view key, schema::row_reference const* before,
                    exec::proposed_row const* after) override;
    void after_row(schema::table_layout const& layout, schema::row_reference const* before,
                   schema::row_reference const* after, std::size_t turn) override;
    void fire(std::size_t turn) override;
    bool has_nested_statements() const override { return session_.routines.nested_statements != nested_before_; }
    bool is_nested() const override { return outer_ != nullptr; }
    void as_owner(schema::table_descriptor const& table, function_ref<void()> action) override;

private:
    struct queue;

    /// `inherited`: the statement names an ancestor, so only row triggers fire.
    void begin_change(schema::table_layout const& layout, schema::trigger_event event,
                      std::vector<std::int16_t> const& assigned, bool inherited);
    /// Selects the row triggers of a partition when its first row arrives through a partitioned table.
    void begin_partition(schema::table_layout const& layout, schema::trigger_event event);

    session_core& session_;
    std::span<schema::object_id const> changed_tables_;
    running_statement* outer_;
    exec::sql_view const* outer_view_;
    std::uint64_t nested_before_;
    int before_levels_ =
        1;  ///< of pg_trigger_depth; 2 in the actions of foreign keys, which are triggers in PostgreSQL
    std::unique_ptr<queue> queue_;
    std::span<relation_use const> uses_;
    referential_action const* action_ = nullptr;
};

/// Fires the deferred triggers: `all`, or those that SET CONSTRAINTS has made immediate.
void fire_deferred(session_core& session, bool all);
/// 55006 if deferred triggers of the table wait, or a running statement writes to it.
void refuse_table_in_use(session_context const& session, std::string const& command,
                         function_ref<bool(schema::object_id)> is_meant);
/// Runs an INSERT of values, without ON CONFLICT and RETURNING, as a part of the statement that `writer` belongs to. Returns its count.
std::uint64_t insert_values(session_core& session, compiled_query const& query,
                            std::span<nullable_datum const> parameters, exec::table_writer& writer);

}  // namespace phantomdb::sql::pl
