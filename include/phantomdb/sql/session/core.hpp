/// @file Defines `session_core`: what the parts of a session share — the transaction, the names, the settings, the sink.
///
/// Private to the library: `session` is the way in. The parts are free functions over `session_core`, one file each:
/// transactions (transaction.ipp), queries (query.ipp), utility statements (utility.ipp),
/// definitions (sql/define/), COPY (sql/copy/), system functions (sql/system/functions.ipp).
#pragma once

#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/literal_scan.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/sql/session/catalog_names.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/routine_state.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/sql/session/session_watch.hpp>
#include <phantomdb/sql/session/statement_cache.hpp>
#include <phantomdb/sql/session/temporary_objects.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/table/lent_transaction.hpp>
#include <phantomdb/table/writer.hpp>

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

struct compiled_query;
class lazy_query;
class portal_rows;
namespace debug {
class debugger;
}  // namespace debug

/// Rows kept until they are asked for: results of cursors and of portals that were suspended.
class kept_rows {
public:
    explicit kept_rows(std::size_t columns) : columns_(columns) {}
    void append(row_block const& block, std::vector<result_column> const& columns);
    std::size_t rows() const { return rows_; }
    std::size_t bytes() const { return text_.reserved() + rows_ * columns_ * 17; }
    /// Hands rows [from, from + count) to the sink in blocks; false if it said stop.
    bool hand_over(std::size_t from, std::size_t count, result_sink& sink) const;

private:
    struct column {
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
    };
    std::size_t columns_, rows_ = 0;
    std::vector<column> cells_ = std::vector<column>(columns_);
    arena text_;
};

/// Parsed, and bound when it is a query. What was bound is replaced when the catalog or the settings it depends on moved.
class prepared_statement {
public:
    parsed_script script;
    std::optional<statement> parsed;    ///< nothing: an empty text
    std::vector<sql_type> given_types;  ///< of its parameters; all of them, once `session::prepare` is done
    decltype(bound_statement::parameter_domains) parameter_domains;
    /// Serves for other texts too: compiled with the constants of its text turned into parameters (literal_slots.hpp).
    bool literals_apart = false;
    mutable std::shared_ptr<compiled_query const> compiled;  ///< null for utility statements
    /// Plans for other shapes of JSON parameters, the least recently used first.
    mutable std::vector<std::shared_ptr<compiled_query const>> other_shapes;
    bool infer_parameters = false;
    variable_names* variables = nullptr;  ///< bind_context::variables
    bool is_cursor = false;               ///< the query of a DECLARE: its first rows matter most
    bool is_definition = false;         ///< stored text: its names were found once, and need no USAGE on their schemas
    std::vector<sql_type> assigned_to;  ///< bind_context::assigned_to
    /// What was prepared gives these columns for good: clients read rows by what they were told once.
    std::optional<std::vector<result_column>> promised;
    /// The query inside of a prepared DECLARE, EXPLAIN or CREATE TABLE AS, which the parameters belong to.
    std::shared_ptr<prepared_statement const> inner;
    /// The query of a DECLARE that was not prepared, once that has run.
    mutable std::shared_ptr<prepared_statement const> cursor_query;
    bool has_row_keys = false;   ///< bind_context::keyed_select
    std::uint8_t rows_read = 0;  ///< the caller reads only so many rows, as SELECT INTO does; 0: all
    // For pg_prepared_statements.
    bool is_from_sql = false;
    mutable std::int64_t named_at = 0, runs = 0;
    mutable std::shared_ptr<monitor::statement_identity const> identity;  ///< from its first run on
    /// Where the text ended in a comment: the cached statement without that, which portals run, and the text as it was sent.
    std::shared_ptr<prepared_statement const> uncommented;
    std::string commented_text;

    /// Settles the types of its parameters and of its columns: whatever becomes of the tables, they stay (0A000 where they can't).
    void promise(compiled_query const& made);

    ast node() const { return parsed ? parsed->node : ast(); }
    std::string_view text() const { return script.text(); }
};

/// A bound statement on its way: of the extended protocol, or a cursor of SQL.
class portal {
public:
    std::shared_ptr<prepared_statement const> statement;
    std::vector<value> parameters;
    std::shared_ptr<std::vector<result_column> const> columns;  ///< of the compiled query, or its own
    std::vector<std::int16_t> formats;                          ///< that the client wants its columns in
    bool returns_rows = false;
    std::shared_ptr<portal_rows> rows;  ///< once it has begun, unless all of them went to the client at once
    bool has_begun = false;
    std::string tag;  ///< of the run; for a SELECT, each fetch counts its own rows

    bool scrollable = true, hold = false, binary = false;
    bool committed = false;  ///< declared by a transaction before this one
    std::size_t depth = 0;   ///< savepoints that were open when it got its name
    std::int64_t created_at = 0;
    std::vector<row_key> row_keys;                        ///< in `rows`, behind `columns`
    std::shared_ptr<prepared_statement const> commented;  ///< what was bound, where `statement` is its `uncommented`
};

enum class block_state : std::uint8_t { idle, implicit, block, failed };

struct savepoint {
    std::string name;
    exec::sql_transaction::savepoint_type mark = 0;
    std::shared_ptr<schema::catalog const> catalog;
    exec::own_definitions defined;
    std::size_t settings_mark = 0;
    std::map<schema::object_id, table_changes> changed;
    std::size_t locks = 0;  ///< taken before
    std::set<schema::object_id> exclusive, written;
    bool read_only = false, deferrable = false;  ///< of the transaction, when it was made
    std::uint32_t sequences_mark = 0;            ///< The size of `session_core::new_sequences`.
    exec::constraint_checks::modes constraints{};
    std::size_t notifications_mark = 0;
    std::uint64_t trigger_clock = 0;
    std::size_t audit_mark = 0;
};

/// All of a session but its public face. Used by the session's thread; `interrupt` from any.
class session_core : public exec::system_services {
public:
    session_core(instance& where, session_options wanted) : session_core(where.shared(), std::move(wanted)) {}
    session_core(instance::shared_state& where, session_options options);
    ~session_core() override;

    instance::shared_state& shared;
    session_options options;
    session_settings settings;
    std::shared_ptr<configuration::snapshot const> configured;  ///< what `settings` were made from
    schema::object_id database = 0;
    schema::object_id role = 0;                          ///< whose rights count: the session's own, or that of SET ROLE
    schema::object_id session_role = 0, login_role = 0;  ///< of SET SESSION AUTHORIZATION, and before that
    std::string start_role = "none";                     ///< what RESET ROLE goes back to
    std::int32_t number = 0;
    exec::session_facts facts;
    std::pair<std::uint64_t, std::uint64_t> schema_seen{};  ///< catalog and settings that `facts.schema` was found with
    exec::random_stream random;
    std::function<std::int64_t()> clock;
    result_sink* sink = nullptr;  ///< of the running call

    // ---- the transaction (transaction.ipp) ----

    block_state block = block_state::idle;
    std::unique_ptr<exec::sql_transaction> transaction;  ///< made by the first statement that needs it
    bool read_only = false;
    bool follows = false;              ///< this node did not take writes when the transaction began
    bool has_led = false;              ///< it led when an earlier one began
    bool serves = false;               ///< the transaction writes through the leader where this node does not lead
    bool outlives_leadership = false;  ///< it began with phantomdb.on_follower = serve
    bool deferrable = false;
    mvcc::isolation level = mvcc::isolation::read_committed;
    std::string_view level_name = "read committed";  ///< as it was asked for: "read uncommitted" is the same level
    bool statement_ran = false;                      ///< a query has seen the snapshot: the level is fixed
    bool in_script = false;  ///< the running statement is one of several in one message: they are a block of their own
    std::vector<savepoint> savepoints;
    std::unique_ptr<exec::constraint_checks> checks;
    std::string transaction_mark;                    ///< what phantom.transaction_id() gave; empty: nobody has asked
    std::set<schema::object_id> exclusive, written;  ///< tables locked for definitions, for writing
    std::vector<schema::object_id> new_sequences;    ///< their states become durable with the transaction
    std::vector<schema::object_id> unfinished;  ///< indexes with entries that were committed ahead (index_build.hpp)
    bool changed_sagas = false;                 ///< their workers are woken after the commit
    std::int64_t transaction_time = 0, statement_time = 0;

    /// The transaction belongs to a program, which lends it for the length of a call (session::take_over).
    bool is_lent = false;

    void begin(block_state as);
    void take_over(exec::lent_transaction& whole);
    void give_back(exec::lent_transaction& whole) noexcept;
    /// What ROLLBACK TO goes back to.
    savepoint now(std::string name);
    /// Before a snapshot is taken on a node of a group: whether it will show everything that was committed before is made sure of,
    /// unless the session does not ask for that, which counts for nothing where a remote transaction is about `to_write`. 57P03.
    void await_group(bool to_write = false) const;
    /// How old the node's last word from its leader was when the snapshot was taken: phantomdb.max_staleness.
    mutable std::chrono::microseconds staleness{0};
    /// The same, and a snapshot from after it where the isolation level allows a new one.
    void see_group(bool to_write = false);
    /// Notes whether this node takes writes; as PostgreSQL's clients ask it, whether it is a standby.
    void look_at_group();
    /// 25006, and where writes are taken instead. 40001 where that was here until now: clients run a transaction again then.
    error refuse_writing(std::string message) const;
    void ensure_transaction();
    /// A transaction beside the session's own, which writes where that one would.
    exec::sql_transaction begin_apart(mvcc::transaction_options how = {}) const;
    /// As the transaction uses them.
    exec::sequence_access sequences() const { return {shared.sequences, *transaction}; }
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
        return block == block_state::block || block == block_state::failed || in_script ||
               routines.innermost != nullptr;
    }

    // ---- names ----

    std::shared_ptr<schema::catalog const> current_catalog;
    exec::own_definitions defined;  ///< what in it is this transaction's own
    schema::catalog const& catalog() const { return *current_catalog; }
    /// Makes a newer catalog the session's. Ends the session with 57P01 where another node has dropped its database.
    void adopt(std::shared_ptr<schema::catalog const> newer);
    /// The same without what the transaction has defined itself.
    schema::catalog const& committed_catalog() const { return defined ? *defined.base : *current_catalog; }
    name_space names() const;
    std::function<void(std::string const&)> const warn_of_types = [this](std::string const& message) {
        note(severity::warning, errc::invalid_parameter_value, message);
    };
    name_space names_in(schema::catalog const& catalog) const;
    catalog_names objects{*this};  ///< for the text of regclass and its kin
    bind_context binding() const;
    /// The first schema of the search path that exists, or the named one, to create things in. 3F000.
    schema::schema_descriptor const& creation_schema(std::string_view explicit_name) const;
    /// The first schema of the search path that exists; null where none does.
    schema::schema_descriptor const* current_schema(schema::catalog const& now) const;
    /// Whether the session's role has the right USAGE on a schema.
    bool may_use(schema::catalog const& now, schema::schema_descriptor const& place) const;
    /// SET ROLE, or SET SESSION AUTHORIZATION; an empty name is that of the start. 22023, 42501.
    void set_role(std::string_view setting, std::string_view name, session_settings::scope where);

    // ---- definitions: one edit a statement ----

    /// The edit of this statement. What it changes is locked when it is finished.
    schema::catalog_edit& edit();
    /// The first of `count` in a row.
    schema::object_id new_id(schema::object_id count = 1);
    /// Makes the edit what this transaction sees, and part of its writes. `exec::definitions_moved`: the statement has to be run again.
    void finish_edit();
    void drop_edit() { edit_.reset(); }
    /// Waits for those who write the table and keeps others from writing it until the end of the transaction.
    void lock_for_definition(schema::object_id table);
    void lock_for_writing(schema::object_id table);
    /// Whether one of the two could be had without waiting; then it is there for the taking.
    bool lock_at_once(schema::object_id table, bool for_definition);
    /// The rows of a table this transaction alone can write need no locks.
    void made_here(schema::object_id table) { exclusive.insert(table); }

    // ---- running ----

    exec::layout_cache layouts;
    pl::session_state routines;
    row_block spare_block;       ///< for whoever hands rows over next: its vectors have their memory already
    exec::usage_counters usage;  ///< of the running statement
    std::map<schema::object_id, table_changes> changed;  ///< by the running transaction
    /// Adds what was counted to the statistics of the instance.
    void merge_usage();
    exec::writer_surroundings writing() { return writing(*transaction); }
    exec::writer_surroundings writing(exec::sql_transaction& in);
    exec::call_context call(arena& memory);
    void note(severity how, sqlstate code, std::string message, std::string detail = {}, std::string hint = {});
    void note(notice said);
    std::vector<notice>* kept_notices = nullptr;  ///< where they go while it is open whether what they tell will stay
    using row_visitor = std::function<void(std::span<nullable_datum const>)>;
    /// Runs a query of our own within the current statement; what `row` gets is borrowed for the call. Its columns are converted
    /// to the types of `assigned_to`, as INSERT would, where there are any. `is_definition`: as in `prepared_statement`.
    void query(std::string const& text, row_visitor const& row, std::vector<sql_type> assigned_to = {},
               bool is_definition = false);
    /// The same for a query that is kept.
    void query(prepared_statement const& own, std::span<nullable_datum const> parameters, row_visitor const& row);
    /// For who has waited for locks on `used`, without taking the catalog: whether others have changed definitions meanwhile, so that
    /// names have to be resolved again. At the levels that keep their snapshot: 40001 if one of these tables has changed.
    bool catch_up_with_definitions(std::vector<std::shared_ptr<schema::table_descriptor const>> const& used);
    value default_of(schema::table_descriptor const& table, std::size_t column);
    /// For rows the writer changes by itself (ON DELETE SET NULL and alike): computes generated columns, whose text goes to
    /// `memory`, and checks CHECK conditions. 23514.
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory);
    /// Sets the next value of a sequence; undone with the transaction.
    void restart_sequence(schema::sequence_descriptor const& sequence, std::int64_t value);
    monitor::session_watch watch{*this};
    monitor::session_audit audit{*this};
    std::shared_ptr<debug::debugger> debugger;  ///< of the last phantom.debug; null: none
    bool is_debugged = false;                   ///< this session runs the statement of another one's debugger

    mvcc::interrupt cancel;
    std::atomic<bool> cancelled{false};  ///< the same, as kernels look at it
    std::atomic<bool> terminated{false};
    void interrupt(mvcc::interrupt_reason why);
    void clear_interrupt();
    /// Raises an interrupt once `statement_timeout` has passed, until the alarm is gone; null where there is no limit.
    std::optional<statement_timer::alarm> limit_time();
    /// Before a statement: that the one before it ran out of time as it ended says nothing about this one.
    void forget_timeout();

    /// Those that are open. They enter and leave the set themselves.
    std::set<lazy_query*>& lazy_queries() { return lazy_queries_; }

    temporary_objects temporary{*this};
    session_notifications notifications{*this};
    std::span<std::string const> listening_channels() const override { return notifications.channels(); }

    // ---- by name ----

    std::map<std::string, std::shared_ptr<prepared_statement const>, std::less<>> prepared;
    std::map<std::string, std::shared_ptr<portal>, std::less<>> portals;  ///< cursors among them
    exec::taken_numbers numbers_taken;                                    ///< for currval
    bool took_number = false;                                             ///< by nextval, in the running transaction

    // ---- simple queries (session.ipp, query.ipp) ----

    statement_cache statements;
    literal_scan running_text;  ///< of the running simple query; empty where it is not to be cached
    arena literal_memory;
    std::atomic<std::uint64_t> cache_hits{0}, cache_misses{0};  ///< written by the session's thread
    /// Parses the text of the running simple query, which is one statement; makes it what is cached for it if `keep`.
    std::shared_ptr<prepared_statement const> parse_again(prepared_statement const& outdated, bool keep);
    struct advisory_lock {
        std::unique_ptr<mvcc::lock_owner> owner;
        std::unique_ptr<mvcc::leader_link> link;  ///< holds it instead, where the session outlives a change of leader
        int count = 0;
    };
    /// Nothing but the end of its session tells a client that it has lost such a lock.
    struct advisory_watch final : mvcc::loss_listener {
        explicit advisory_watch(session_core& of) : session(of) {}
        void link_lost() noexcept override { session.interrupt(mvcc::interrupt_reason::shutdown); }
        session_core& session;
    } advisory_loss{*this};
    std::map<std::int64_t, advisory_lock> advisory;  ///< held by the session, not by its transactions
    void release_advisory();

    nullable_datum ask(function_id which, exec::call_context& context,
                       std::span<nullable_datum const> arguments) override;
    void check_database(exec::call_context& context,
                        std::function<bool(std::span<nullable_datum const>)> const& emit) override;
    void feed_rows(exec::call_context& context, std::span<nullable_datum const> arguments,
                   std::function<bool(std::span<nullable_datum const>)> const& emit) override;
    void routine_rows(std::span<nullable_datum const> arguments,
                      std::function<bool(std::span<nullable_datum const>)> const& emit) override;
    /// The session's role as it is now; null once it was dropped.
    std::shared_ptr<schema::role_descriptor const> own_role() const;
    bool is_superuser() const;
    /// 42501 unless the session's role is a superuser.
    void require_superuser(std::string_view what) const;

private:
    void settle_roles();
    void complete_held_cursors();
    void close_lazy_queries() noexcept;
    /// Runs what was put off until the end of the transaction: triggers, checks, cursors WITH HOLD.
    void complete_work();
    /// Writes what a transaction leaves beside rows and definitions.
    void write_last_records();
    /// Rolls back after a commit that failed with the exception being handled, and throws what the client is to hear.
    [[noreturn]] void fail_to_end(error const& wrong);
    void leave_leaders_counters() noexcept;
    void end_transaction();
    void forget_indexes();

    /// Queries over the columns of one row ($1, $2, …).
    struct row_rules {
        std::shared_ptr<schema::table_descriptor const> table;  ///< as it was when these were made
        prepared_statement generated, checks;
    };

    std::optional<schema::catalog_edit> edit_;
    std::map<schema::object_id, row_rules> rules_;
    std::map<std::string, prepared_statement> defaults_;               ///< by expression and type
    std::map<std::string, schema::object_id, std::less<>> roles_set_;  ///< by the names that the settings hold
    std::set<lazy_query*> lazy_queries_;

public:
    std::string server_address;  ///< of `session::set_server_address`
    std::string_view client_endpoint() const override { return options.client_address; }
    std::string_view server_endpoint() const override { return server_address; }
};

// ---- transaction statements (transaction.ipp, two_phase.ipp) ----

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
std::string shown_setting(session_core const& session, std::string_view name);

// ---- queries (query.ipp) ----

/// Binds (anew, if the catalog or the settings moved) and plans. Needs no transaction. Null for a statement with its
/// literals apart that would have to be bound anew: the constants of its own text are gone.
std::shared_ptr<compiled_query const> compile(session_core& session, prepared_statement const& prepared);
/// The rows of a table without what this transaction has done, to look at outside of any statement; none where they may not be laid out as
/// the session's catalog says.
std::optional<exec::sql_view> committed_rows(session_core const& session, schema::object_id table);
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

// ---- utility statements (utility.ipp) ----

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
/// A statement within another, as in EXPLAIN, DECLARE and COPY.
std::shared_ptr<prepared_statement const> inner_statement(prepared_statement const& outer, ast node);

/// Sends rows of text: SHOW, EXPLAIN.
void send_text_rows(result_sink& sink, std::vector<std::string> const& names,
                    std::vector<std::vector<std::string>> const& rows, type_id type = type_id::text);

}  // namespace phantomdb::sql
