/// @file Defines `session_core`, which joins the parts of a session, and declares the functions that run statements.
///
/// Private to the library: `session` is the way in. docs/internals/sessions.md lists the parts and their owners. Code
/// that calls into statements is in dispatch/.
#pragma once

#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/session/client_objects.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/session/session_origin.hpp>
#include <phantomdb/sql/session/session_watch.hpp>
#include <phantomdb/sql/statement_timer.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb {
enum class transaction_state : std::uint8_t;
}  // namespace phantomdb

namespace phantomdb::sql {

class session_advisory_locks;
class session_files;
class session_notifications;

namespace monitor {
class session_audit;
}  // namespace monitor

/// What a session holds for logical replication. The code in sql/replication/ sets it, and the session's end releases it.
struct replication_claims {
    session_origin origin;
    bool has_temporary_slots = false;
};

/// All of a session but its public face. Used by the session's thread; `interrupt` from any.
class session_core : public session_context, public exec::system_services {
public:
    session_core(instance& where, session_options wanted) : session_core(where.shared(), std::move(wanted)) {}
    session_core(instance::shared_state& where, session_options options);
    ~session_core() override;

    // Members are destroyed in reverse order: cursors end before the watch, and all of them before the transaction.
    exec::random_stream random;
    replication_claims claims;
    monitor::session_watch watch{*this};
    std::unique_ptr<monitor::session_audit> const audit;

private:
    friend class session_files;

    std::shared_ptr<session_files> files_;  // `session_files::of` creates it on first use.
    std::atomic<bool> cancelled_{false};
    std::atomic<bool> terminated_{false};

public:
    std::unique_ptr<session_notifications> const notifications;
    client_objects client;
    exec::taken_numbers numbers_taken;  ///< for currval

    // ---- the transaction (dispatch/transaction.ipp) ----

    /// Returns the result of `txid_current`, and tracks the transaction for `pg_xact_status`.
    std::int64_t show_transaction_id();

    void begin(block_state as);
    /// Works in the transaction of a program until `detach`.
    void attach(transaction_context& typed);
    void detach() noexcept;
    /// What ROLLBACK TO goes back to.
    savepoint now(std::string name);
    /// Before a snapshot is taken on a node of a group: whether it will show everything that was committed before is made sure of,
    /// unless the session does not ask for that, which counts for nothing where a remote transaction is about `to_write`. 57P03.
    void await_group(bool to_write = false) const;
    /// The same, and a snapshot from after it where the isolation level allows a new one.
    void see_group(bool to_write = false);
    /// Notes whether this node takes writes; as PostgreSQL's clients ask it, whether it is a standby.
    void look_at_group();
    void ensure_transaction();
    /// Commits, or rolls back a failed block; false in that case. When the commit fails, all is rolled back and it throws.
    bool commit();
    /// PREPARE TRANSACTION (two_phase.ipp). When it fails, all is rolled back and it throws.
    void prepare(std::string const& name);
    void rollback();
    /// An error: the block is failed, and gives back the locks it took since its last savepoint; an implicit transaction is rolled back.
    void fail();
    /// A statement begins: a fresh snapshot where the isolation level says so, and the catalog that goes with it. The levels that
    /// keep their snapshot take it for the first statement that `reads`: not for SET, SHOW or LOCK.
    void start_statement(bool reads = true);
    /// The snapshot that the transaction will keep, if it has not seen any yet.
    void take_first_snapshot();
    void rollback_to(savepoint const& where);
    /// The same, but the locks that came later stay.
    void undo_to(savepoint const& where);
    /// Read-only or not, as it was when the savepoint was made: what is set after it ends with it.
    void restore_modes(savepoint const& of);
    void refuse_failed() const;
    /// Whether what a statement does to its transaction can matter to a later one.
    bool in_block() const {
        return current.block == block_state::block || current.block == block_state::failed || running.in_script ||
               routines.innermost != nullptr;
    }

    /// Makes a newer catalog the session's. Ends the session with 57P01 where another node has dropped its database.
    void adopt(std::shared_ptr<schema::catalog const> newer);

    // ---- running ----

    /// Adds what was counted to the statistics of the instance.
    void merge_usage();
    exec::call_context call(arena& memory);
    using session_context::row_visitor;
    /// Runs a query of our own within the current statement; what `row` gets is borrowed for the call.
    void query(std::string const& text, row_visitor const& row);
    /// Runs a query that is kept.
    void query(prepared_statement const& own, std::span<nullable_datum const> parameters, row_visitor const& row);
    value default_of(schema::table_descriptor const& table, std::size_t column);
    /// For rows the writer changes by itself (ON DELETE SET NULL and alike): computes generated columns, whose text goes to
    /// `memory`, and checks CHECK conditions. 23514.
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory);

    /// Returns the flag that mirrors `cancel` for kernels.
    std::atomic<bool> const* cancel_flag() const { return &cancelled_; }
    bool is_terminated() const { return terminated_; }
    void interrupt(mvcc::interrupt_reason why);
    void clear_interrupt();
    /// Lets a terminated session run the transactions that clean up after it.
    void clear_termination() {
        terminated_ = false;
        clear_interrupt();
    }
    /// Raises an interrupt once `statement_timeout` has passed, until the alarm is gone; null where there is no limit.
    std::optional<statement_timer::alarm> limit_time();
    /// Before a statement: that the one before it ran out of time as it ended says nothing about this one.
    void forget_timeout();

    std::span<std::string const> listening_channels() const override;

    // ---- simple queries (dispatch/session.ipp, dispatch/query.ipp) ----

    /// Parses the text of the running simple query, which is one statement; makes it what is cached for it if `keep`.
    std::shared_ptr<prepared_statement const> parse_again(prepared_statement const& outdated, bool keep);

    // ---- advisory locks ----

    /// Returns the session's advisory locks, whose state is created on first use.
    session_advisory_locks& advisory();
    bool holds_advisory_locks() const;
    void release_advisory_locks();

    // ---- services for functions ----

    void set_server_address(std::string address) { server_address_ = std::move(address); }
    std::string_view client_endpoint() const override { return options.client_address; }
    std::string_view server_endpoint() const override { return server_address_; }
    nullable_datum ask(function_id which, exec::call_context& context,
                       std::span<nullable_datum const> arguments) override;
    bool runs_routines_of(schema::table_descriptor const& table) const override;
    nullable_datum call_for_index(exec::index_call const& call) override;
    void check_database(exec::call_context& context,
                        std::function<bool(std::span<nullable_datum const>)> const& on_row) override;
    bool query_rows(std::string_view text, std::span<type_id const> columns, row_visitor const& visit) override;
    void send_notice(error const& report) override;
    bool run_model(function_id which, exec::call_context& context, exec::kernel_arguments const& work) override;
    /// Lets a built-in function run a block of PL/pgSQL as a role, by default the caller's. `$1` is the first argument.
    void run_block(std::string body, std::vector<value> const& arguments,
                   std::string const& search_path = "pg_catalog, pg_temp", schema::object_id as_role = 0);
    void feed_rows(exec::call_context& context, std::span<nullable_datum const> arguments,
                   std::function<bool(std::span<nullable_datum const>)> const& on_row) override;
    void file_rows(exec::call_context& context, std::span<nullable_datum const> arguments,
                   std::function<bool(std::span<nullable_datum const>)> const& on_row) override;
    void slot_rows(function_id which, std::span<nullable_datum const> arguments,
                   std::function<bool(std::span<nullable_datum const>)> const& on_row) override;
    void routine_rows(std::span<nullable_datum const> arguments,
                      std::function<bool(std::span<nullable_datum const>)> const& on_row) override;

private:
    void complete_held_cursors();
    void close_lazy_queries() noexcept;
    /// Runs what was put off until the end of the transaction: triggers, checks, cursors WITH HOLD.
    void complete_work();
    /// Writes what a transaction leaves beside rows and definitions.
    void write_last_records();
    /// Rolls back after a commit that failed with the exception being handled, and throws what the client is to hear.
    [[noreturn]] void fail_to_end(error const& wrong);
    void report_state(transaction_state state);
    void end_transaction();
    void forget_indexes();

    struct rule_queries;
    rule_queries& cached_rules();

    std::unique_ptr<session_advisory_locks> advisory_;
    std::shared_ptr<rule_queries> rules_;  // `cached_rules` creates it on first use.
    std::string server_address_;
};

// ---- transaction statements (dispatch/transaction.ipp, dispatch/two_phase.ipp) ----

std::string run_transaction_statement(session_core& session, ast node, std::string_view text);
std::string run_prepare_transaction(session_core& session, std::string const& name);
/// COMMIT PREPARED or ROLLBACK PREPARED.
std::string run_finish_prepared(session_core& session, std::string const& name, bool commits);
/// Sets transaction_isolation, transaction_read_only or transaction_deferrable for the running transaction; false for any other
/// name. 22023, and 25001 where it is too late.
bool set_transaction_mode(session_core& session, std::string_view name, std::string_view text);
/// The modes that BEGIN and SET TRANSACTION name.
void apply_transaction_modes(session_core& session, ast_list options, std::string_view text);
/// What SHOW says: of the settings, or of the running transaction.
std::string shown_setting(session_context const& session, std::string_view name);

// ---- queries (dispatch/query.ipp) ----

/// Binds (anew, if the catalog or the settings moved) and plans. Needs no transaction. Null for a statement with its
/// literals apart that would have to be bound anew: the constants of its own text are gone.
std::shared_ptr<compiled_query const> compile(session_core& session, prepared_statement const& prepared);
/// The rows of a table without what this transaction has done, to look at outside of any statement; none where they may not be laid out as
/// the session's catalog says.
std::optional<exec::sql_view> committed_rows(session_context const& session, schema::object_id table);
/// 42501 unless the session's role has the rights on tables and views that a statement needs. Asked once for a role: with roles and
/// privileges the catalog changes, and so what is compiled.
void require_rights(session_core const& session, compiled_query const& query);
/// Runs a bound statement within the current transaction; gives the command tag. Rows go to `sink`.
std::string run_query(session_core& session, prepared_statement const& prepared,
                      std::span<nullable_datum const> parameters, result_sink& sink,
                      std::vector<exec::operator_counters>* counters = nullptr);

// ---- portals and cursors (cursor.ipp) ----

/// Begins a portal of the extended protocol, as a statement of its own. A large read-only query only takes its snapshot; anything
/// else runs, and its rows are kept. Whatever is not rows goes to `sink`.
void begin_portal(session_core& session, portal& bound, result_sink& sink);
/// 55000, for a portal that has failed or has no rows to fetch.
error cannot_be_run(session_core const& session, portal const& bound);
std::string run_declare(session_core& session, prepared_statement const& outer,
                        std::span<nullable_datum const> parameters, result_sink& sink);
std::string run_fetch(session_core& session, ast node, result_sink& sink);
std::string run_close(session_core& session, ast node);
/// bind_context::cursor_key. 34000, 24000; 0A000 for a table without a primary key.
std::vector<value> key_under_cursor(session_core& session, std::string_view name,
                                    schema::table_descriptor const& table);

// ---- utility statements (dispatch/) ----

/// Runs any statement that is no query; gives the command tag.
std::string run_utility(session_core& session, prepared_statement const& prepared,
                        std::span<nullable_datum const> parameters, result_sink& sink);
/// The columns a utility statement will return; nothing if it returns no rows.
std::optional<std::vector<result_column>> utility_columns(session_core& session, prepared_statement const& prepared);
/// Runs a statement of any kind within the current transaction, with everything around it: snapshot, timeout, interrupt.
std::string run_statement(session_core& session, prepared_statement const& prepared,
                          std::span<nullable_datum const> parameters, result_sink& sink);
std::string run_copy(session_core& session, prepared_statement const& prepared, result_sink& sink);
/// Changes a setting for SET and `set_config`, with a warning where that is in vain.
void change_setting(session_core& session, std::string_view name, std::string_view value,
                    session_settings::scope where);
/// The value that a SET names.
std::string setting_value(ast set, std::string_view text);
std::string run_alter_system(session_core& session, ast node, std::string_view text);
std::string run_vacuum(session_core& session, ast node, std::string_view text);
/// 42601 unless an EXECUTE brings so many arguments.
void require_arguments(ast execute, std::size_t wanted);
/// Of the one column of an EXPLAIN.
type_id type_of_plan(ast explain);
std::string run_explain(session_core& session, prepared_statement const& prepared,
                        std::span<nullable_datum const> parameters, result_sink& sink);
/// The statement that takes the parameters of EXPLAIN, DECLARE and CREATE TABLE AS; none for any other.
ast parametrized_part(ast utility);

/// Sends rows of text: SHOW, EXPLAIN.
void send_text_rows(result_sink& sink, std::vector<std::string> const& names,
                    std::vector<std::vector<std::string>> const& rows, type_id type = type_id::text);

}  // namespace phantomdb::sql
