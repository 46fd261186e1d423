/// @file Defines `session`: SQL text in, rows out. What phantomd puts on the wire and phantomsql prints.
///
/// A session belongs to one client: one database, one role, one transaction at a time, its settings and prepared statements.
/// All calls block; call them from one thread at a time, `cancel` alone from any thread. Errors are thrown as `error`
/// with a position in the text that was given.
///
///     sql::instance store = sql::instance::open("shop.phantom");
///     sql::session session(store, {.database = "postgres"});
///     session.run("select 1 as one", sink);          // a script: one or more statements, implicit transaction
///
/// The extended protocol uses the parts: `prepare` → `bind` → `execute` as often as wanted → `sync`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/result_column.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/notification.hpp>
#include <phantomdb/sql/session/log_subject.hpp>
#include <phantomdb/value/text_encoding.hpp>
#include <phantomdb/value/text_forms.hpp>  // Programs that include only this header call to_text.
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/type.hpp>
#include <phantomdb/value/value.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {
class arena;
class transaction_context;
}  // namespace phantomdb

namespace phantomdb::exec {
class program_triggers;
struct index_call;
}  // namespace phantomdb::exec

namespace phantomdb::schema {
struct table_descriptor;
struct table_layout;
}  // namespace phantomdb::schema

namespace phantomdb::sql {

/// A run of result rows: column-major arrays of datums and null bytes, valid during the call that hands it over.
struct row_block {
    std::size_t rows = 0;
    std::vector<datum const*> columns;       ///< one array of `rows` datums per column
    std::vector<std::uint8_t const*> nulls;  ///< non-zero: null
};

enum class severity : std::uint8_t { debug, log, info, notice, warning };
struct notice {
    severity level = severity::notice;
    sqlstate code{"00000"};
    std::string message, detail, hint;
    std::string context{};   ///< of RAISE: the routines that were running, the innermost first
    bool is_raised = false;  ///< by RAISE
};

/// Which way COPY moves data, and how it looks. Column list already resolved.
struct copy_request {
    enum class direction : std::uint8_t { in, out } way = direction::in;
    enum class layout : std::uint8_t { text, csv, binary } format = layout::text;
    char delimiter = '\t', quote = '"', escape = '"';
    std::string null_text = "\\N";
    bool header = false, header_match = false;
    std::vector<std::int16_t> force_quote, force_not_null, force_null;  ///< ordinals in `columns`
    std::vector<result_column> columns;
};

/// Receives what statements produce. Every method has a sensible default but the two for rows. Calls come on the caller's thread;
/// during a fetch, `on_notice` and `parameter_changed` may come from the portal's thread, while the caller's waits.
class result_sink {
public:
    virtual ~result_sink() = default;
    /// Before the first row of a statement that returns rows. `columns` lives until the last `rows` has returned.
    virtual void begin_rows(std::vector<result_column> const& columns) = 0;
    /// Rows; return false to stop the statement (rest discarded, no error).
    virtual bool rows(row_block const& block) = 0;
    /// The same as `begin_rows`, for a cursor that was declared BINARY: clients that did not ask for a format get that one.
    virtual void begin_binary_rows(std::vector<result_column> const& columns) { begin_rows(columns); }
    /// The statement is done: command tag as PostgreSQL's ("INSERT 0 3", "SELECT 5", "BEGIN"); empty for an empty query.
    virtual void complete(std::string_view command_tag) { static_cast<void>(command_tag); }
    virtual void on_notice(notice const& said) { static_cast<void>(said); }
    /// A reported setting changed (ParameterStatus).
    virtual void parameter_changed(std::string_view name, std::string_view now) {
        static_cast<void>(name), static_cast<void>(now);
    }
    /// COPY … TO STDOUT: `begin_copy_out`, formatted rows (a header is one), then `complete`.
    virtual void begin_copy_out(copy_request const& request) {
        static_cast<void>(request);
        throw error(errc::feature_not_supported, "COPY TO STDOUT is not possible here");
    }
    virtual void copy_out(std::string_view bytes) { static_cast<void>(bytes); }
    /// COPY … FROM STDIN: pull the next piece of bytes into `piece`; false at the end. Throws to fail the COPY.
    virtual void begin_copy_in(copy_request const& request) {
        static_cast<void>(request);
        throw error(errc::feature_not_supported, "COPY FROM STDIN is not possible here");
    }
    virtual bool copy_in(std::string& piece) { return piece.clear(), false; }
};

enum class transaction_status : char { idle = 'I', active = 'T', failed = 'E' };

class prepared_statement;  // parsed and bound; shared, immutable, re-bound by the session when the catalog moved

/// Of the 0A000 that a prepared statement gets whose columns are not what they were.
inline constexpr std::string_view stale_plan_message = "cached plan must not change result type";

/// What a client may ask about a prepared statement.
struct statement_description {
    std::vector<sql_type> parameters;
    std::vector<result_column> columns;  ///< empty where no rows come back, and for SELECT without a list
    bool returns_rows = false;
};

class portal;  // a bound statement on its way, possibly suspended

class replication_link;  // sql/replication/wal_sender.hpp

struct client_identity;  // sql/access/client_identity.hpp

struct session_options {
    std::string database = "postgres";
    std::string user = "postgres";
    std::string application_name;
    std::string client_address;
    std::vector<std::pair<std::string, std::string>> settings;  ///< from the start-up packet
    /// Runs steps of sagas: limits on connections neither hold for it nor count it.
    bool is_worker = false;
    /// Called by whichever thread terminates the session, to wake the one that waits for the client. Any number of times.
    std::function<void()> on_terminate;
    /// Told of a statement that log_statement wants logged, before it runs: all that the client sent with it. May be empty.
    std::function<void(std::string_view text)> on_logged_statement;
    /// The client has connected with `replication=database`, which requires the REPLICATION attribute.
    bool is_replication = false;
    /// It gets the path and size of each temporary file that `log_temp_files` selects, possibly after the session has ended.
    std::function<void(std::string_view path, std::uint64_t bytes)> on_temporary_file{};
    std::shared_ptr<client_identity const> identity{};  ///< A server sets it.
};

/// What a session's settings ask of the server it runs in.
struct service_settings {
    std::chrono::milliseconds idle_limit{0};        ///< silence after which the session, as it is now, ends; 0: never
    std::chrono::milliseconds logged_duration{-1};  ///< statements that take so long are logged; negative: none
};

class session {
public:
    /// 3D000 for an unknown database, 28000 for an unknown role, 53300 where the role has its CONNECTION LIMIT of sessions.
    session(instance& where, session_options options);
    ~session();  ///< rolls an open transaction back
    session(session const&) = delete;
    session& operator=(session const&) = delete;

    /// Runs a script as one simple-protocol Query message does: several statements are one implicit transaction.
    void run(std::string_view script, result_sink& sink);
    /// Runs a Query message of a replication connection, which holds a replication command or a script.
    void run_replication(std::string_view text, result_sink& sink, replication_link& link);

    /// Parses and binds one statement. `parameter_types` may be shorter than the parameters or hold `unknown`: inferred.
    /// An empty text is allowed. 42601 if there is more than one statement.
    std::shared_ptr<prepared_statement const> prepare(std::string_view text, std::span<sql_type const> parameter_types);
    /// The types of its parameters, which stay.
    std::vector<sql_type> const& parameters(prepared_statement const& statement) const;
    /// The same as clients are told: a domain where `parameters` has its base type.
    std::vector<std::uint32_t> parameter_oids(prepared_statement const& statement) const;
    /// As of now: re-bound first if the catalog moved.
    statement_description describe(prepared_statement const& statement);

    /// Prepared statements by name, those of PREPARE, EXECUTE and DEALLOCATE. `keep` raises 42P05 for a name that is taken,
    /// `find_kept` 26000 for one that isn't; `forget` lets both pass.
    void keep(std::string_view name, std::shared_ptr<prepared_statement const> statement);
    std::shared_ptr<prepared_statement const> const& find_kept(std::string_view name) const;
    void forget(std::string_view name);

    /// Whether this is a node of a cluster that has to ask others for some rows.
    bool lacks_rows() const;
    /// Fetches from other nodes what statements that are about to be bound will look up, in few calls. `next` gives one after the other,
    /// and then null; it is not called again after one that is no query, or has not run yet. `parameter` reads one of the statement that
    /// was given last. Throws only where the session is cancelled; after `statement_timeout` it just returns.
    void read_ahead(function_ref<prepared_statement const*()> next, function_ref<value(std::size_t)> parameter);

    /// Makes a portal. It is valid until its transaction ends.
    std::shared_ptr<portal> bind(std::shared_ptr<prepared_statement const> statement, std::vector<value> parameters);
    std::vector<result_column> const& columns(portal const& bound);
    /// Whether it gives rows; they may be without columns.
    bool returns_rows(portal const& bound) const;
    /// The formats that a client wants the columns in, as its protocol writes them; kept for it, and without effect here.
    std::vector<std::int16_t> const& formats_of(portal const& bound) const;
    void set_formats(portal& bound, std::span<std::int16_t const> wanted);

    /// Portals by name; the cursors of DECLARE, FETCH and CLOSE are among them. `keep_portal` raises 42P03 for a name that is
    /// taken, but the empty name is given away again; `find_portal` raises 34000; `close_portal` lets both pass. The names of a
    /// transaction's portals end with it, but for cursors WITH HOLD.
    void keep_portal(std::string_view name, std::shared_ptr<portal> bound);
    std::shared_ptr<portal> const& find_portal(std::string_view name) const;
    void close_portal(std::string_view name);

    enum class outcome : std::uint8_t { complete, suspended, empty };
    /// Runs a portal, for at most `max_rows` rows (0: all). Inside an implicit transaction unless BEGIN was said;
    /// `sync` commits it. Calls `sink.complete` only when complete.
    outcome execute(portal& bound, std::size_t max_rows, result_sink& sink);
    /// Promises that `sync` follows the next `execute` at once. A follower then commits a write by key in one call.
    void expect_sync() noexcept;
    /// Sync: ends the implicit transaction (commit, or rollback after an error). May throw (commit can fail).
    void sync(result_sink& sink);
    /// An error reached the client from outside `execute` (a bad message): the transaction, if any, is now failed.
    void fail();

    /// Writes down for programs without SQL what tables of older versions compute for their rows.
    void adopt_older_tables();

    // ---- within a transaction of the typed API (sql/connection.hpp) ----

    /// Until `detach`, statements run in `context`. One that fails undoes itself alone; COMMIT and ROLLBACK raise 2D000.
    void attach(transaction_context& context);
    void detach() noexcept;
    /// Commits the attached transaction, or rolls it back. Throws what a commit throws; then it is rolled back.
    void end_attached(bool commits);
    /// Compute what SQL declared for rows that the program writes in the attached transaction: the default of a column,
    /// and generated columns with CHECK conditions.
    value default_of(schema::table_descriptor const& table, std::size_t column);
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory);
    /// Calls a user function for an index of a table that the program writes.
    nullable_datum call_for_index(exec::index_call const& call);
    /// Returns the triggers of one write of the program. `while_attached` calls its argument with the session attached.
    std::unique_ptr<exec::program_triggers> triggers(std::uint32_t table,
                                                     std::function<void(function_ref<void()>)> while_attached);

    /// Whether a LISTEN is in force.
    bool is_listening() const;
    /// What has come since the last call; nothing within a transaction. A session that leaves 64 MiB untaken is terminated.
    notification_list take_notifications();
    /// `wake` is called by the sender's thread when there is something to take. It must not block, throw or use a session.
    void on_notification(std::function<void()> wake);

    transaction_status status() const;
    /// Counts the session's transactions that have committed writes.
    std::uint64_t committed_writes() const;
    /// Whether it writes on a node of a cluster that does not lead: it began with phantomdb.on_follower = serve.
    bool writes_anywhere() const;
    /// Sets the address and port that the client has connected to, for `inet_server_addr()` and `inet_server_port()`.
    void set_server_address(std::string address);
    /// Asks the running statement to stop with 57014. From any thread.
    void cancel();
    /// Ends the session's work for good: the running statement stops with 57P01. From any thread.
    void terminate();

    /// A setting as SHOW prints it; and the settings PostgreSQL reports to clients, with their values.
    std::string setting(std::string_view name) const;
    std::vector<std::pair<std::string, std::string>> reported_settings() const;
    service_settings service() const;
    /// `statement_timeout`; zero: none.
    std::chrono::milliseconds statement_limit() const;
    /// Who it is and what it ran last, for lines of the log.
    monitor::log_subject log_subject() const;
    /// What was given to `prepare`, or the script that a cursor was declared in.
    std::string_view text_of(portal const& bound) const;
    /// How values are written as text for this session (time zone, digits, bytea form).
    format_settings const& formats() const;
    /// What the client's text is converted by; null: it is UTF-8.
    text_encoding const* client_encoding() const;

    /// Words that may stand at the end of `text`: keywords, tables, columns. For completion in a shell.
    std::vector<std::string> complete(std::string_view text);

    /// This session's number, unique in the process (pg_backend_pid).
    std::int32_t id() const;

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::sql
