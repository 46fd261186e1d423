/* The C API of PhantomDB: SQL on a data directory or in memory, in the calling process. Link with -lphantomdb.
 * docs/reference/c-api.md is its manual.
 *
 * Errors      A function that can fail returns a phantomdb_error, or NULL on success. It then sets its output to NULL.
 *             No C++ exception leaves the library.
 * Ownership   The caller releases each handle once, with the function named beside its type, in any order. Those
 *             functions accept NULL. The library does not keep the caller's strings and arrays beyond a call.
 * Threads     Any thread may use a database, a result or an error at any time. One thread at a time may use a session
 *             and its statements, except for phantomdb_cancel. No handle may be released while a call uses it.
 * Text        All text is UTF-8. A string without a size ends with a zero byte.
 * fork        A child process cannot use the handles of its parent (55000). Releasing them there has no effect.
 */
#ifndef PHANTOMDB_H
#define PHANTOMDB_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct phantomdb_error phantomdb_error;         /* phantomdb_error_free */
typedef struct phantomdb_database phantomdb_database;   /* phantomdb_close */
typedef struct phantomdb_session phantomdb_session;     /* phantomdb_disconnect */
typedef struct phantomdb_statement phantomdb_statement; /* phantomdb_statement_free */
typedef struct phantomdb_result phantomdb_result;       /* phantomdb_result_free */
typedef struct phantomdb_server phantomdb_server;       /* phantomdb_server_stop */

/* Returns the library's version, such as "0.1.0". */
const char* phantomdb_version(void);

/* ---- Errors ---- */

/* The values are the field codes of PostgreSQL's protocol. */
enum {
    PHANTOMDB_FIELD_SEVERITY = 'S',
    PHANTOMDB_FIELD_SQLSTATE = 'C',
    PHANTOMDB_FIELD_MESSAGE = 'M',
    PHANTOMDB_FIELD_DETAIL = 'D',
    PHANTOMDB_FIELD_HINT = 'H',
    PHANTOMDB_FIELD_POSITION = 'P', /* in the statement's text: a decimal number of characters, from 1 */
    PHANTOMDB_FIELD_CONTEXT = 'W',
    PHANTOMDB_FIELD_SCHEMA = 's',
    PHANTOMDB_FIELD_TABLE = 't',
    PHANTOMDB_FIELD_COLUMN = 'c',
    PHANTOMDB_FIELD_TYPE = 'd',
    PHANTOMDB_FIELD_CONSTRAINT = 'n'
};

/* Returns a field, which lives as long as the error, or NULL if the error lacks it. The first three always exist. */
const char* phantomdb_error_field(const phantomdb_error* error, int field);
/* Returns 1 if the call may have committed although it failed, as after a failed write of the WAL. */
int phantomdb_error_in_doubt(const phantomdb_error* error);
void phantomdb_error_free(phantomdb_error* error);

/* ---- Databases ---- */

/* Opens or creates a data directory. With a NULL directory, creates a new database in memory. `settings` is NULL, or
 * has names and values in turns and ends with NULL. Fails with F0001 if another process has the directory open. */
phantomdb_error* phantomdb_open(const char* directory, const char* const* settings, phantomdb_database** database);
/* The directory closes when the sessions and servers of all its handles have ended too. */
void phantomdb_close(phantomdb_database* database);

/* ---- Sessions ---- */

/* Starts a session without authentication. `name` and `role` default to "postgres" if they are NULL. */
phantomdb_error* phantomdb_connect(phantomdb_database* database, const char* name, const char* role,
                                   phantomdb_session** session);
/* Rolls an open transaction back. The session's statements fail with 08003 from then on. */
void phantomdb_disconnect(phantomdb_session* session);

/* Runs any number of statements, as one transaction unless they say otherwise. `result` receives the result of the
 * last statement, and may be NULL. */
phantomdb_error* phantomdb_run(phantomdb_session* session, const char* script, phantomdb_result** result);
/* Asks the running statement to fail with 57014. Any thread may call this, but not a signal handler. A request that
 * arrives before the statement has started has no effect, so repeat it until the statement returns. */
void phantomdb_cancel(phantomdb_session* session);
/* Returns 'I' outside a transaction block, 'T' within one, and 'E' within one that has failed. */
char phantomdb_transaction_status(const phantomdb_session* session);

/* Returns a setting as SHOW prints it, or NULL if it does not exist. It is valid until the next call of this function. */
const char* phantomdb_setting(phantomdb_session* session, const char* name);
/* Returns a number that grows when a setting that PostgreSQL reports to clients changes, such as TimeZone. */
uint64_t phantomdb_settings_version(const phantomdb_session* session);

/* Sets the receiver of notices and warnings, which are dropped without one. It runs during a statement, possibly on
 * another thread, and must not use the session. The notice is valid until the receiver returns. */
typedef void (*phantomdb_notice_receiver)(void* context, const phantomdb_error* notice);
void phantomdb_on_notice(phantomdb_session* session, phantomdb_notice_receiver receiver, void* context);

/* ---- Prepared statements ---- */

/* How a parameter is passed, and how a column is best read. */
enum {
    PHANTOMDB_NULL = 0,
    PHANTOMDB_INTEGER = 1,
    PHANTOMDB_REAL = 2,
    PHANTOMDB_TEXT = 3,   /* PostgreSQL's text format, of any type */
    PHANTOMDB_BINARY = 4, /* PostgreSQL's binary format, of any type. For bytea, these are the bytes themselves. */
    PHANTOMDB_BOOLEAN = 5
};

typedef struct phantomdb_parameter {
    int form;
    int64_t integer;   /* PHANTOMDB_INTEGER, PHANTOMDB_BOOLEAN */
    double real;       /* PHANTOMDB_REAL */
    const char* bytes; /* PHANTOMDB_TEXT, PHANTOMDB_BINARY */
    size_t size;
} phantomdb_parameter;

/* Prepares one statement with the parameters $1, $2 and so on. `types` has the OIDs of the first `type_count` of them.
 * The others, and those with OID 0, are inferred. The statement follows later changes of the schema. */
phantomdb_error* phantomdb_prepare(phantomdb_session* session, const char* text, const uint32_t* types,
                                   size_t type_count, phantomdb_statement** statement);
size_t phantomdb_parameter_count(const phantomdb_statement* statement);
/* Runs the statement, and commits it unless a transaction block is open. `result` may be NULL. */
phantomdb_error* phantomdb_execute(phantomdb_statement* statement, const phantomdb_parameter* parameters, size_t count,
                                   phantomdb_result** result);
void phantomdb_statement_free(phantomdb_statement* statement);

/* ---- Results ----
 *
 * A result holds all its rows in memory, and does not depend on its session or database. Rows and columns count from 0.
 * Outside their range, the functions return 0 or NULL. */

/* Returns the command tag, such as "INSERT 0 3". */
const char* phantomdb_command_tag(const phantomdb_result* result);
/* Returns the number in the command tag, which counts the changed or returned rows, or -1 if it has none. */
int64_t phantomdb_affected_rows(const phantomdb_result* result);
/* Returns 1 if the statement is of a kind that returns rows, even if it found none. */
int phantomdb_returns_rows(const phantomdb_result* result);
size_t phantomdb_row_count(const phantomdb_result* result);
size_t phantomdb_column_count(const phantomdb_result* result);

const char* phantomdb_column_name(const phantomdb_result* result, size_t column);
/* These two return the OID and the modifier of the column's type, as PostgreSQL's protocol reports them. */
uint32_t phantomdb_column_type(const phantomdb_result* result, size_t column);
int32_t phantomdb_column_modifier(const phantomdb_result* result, size_t column);

/* Reads a value in the form that suits its type: PHANTOMDB_BOOLEAN; PHANTOMDB_INTEGER for smallint, integer, bigint and
 * oid; PHANTOMDB_REAL for real and double precision; PHANTOMDB_BINARY for bytea; and otherwise PHANTOMDB_TEXT. The
 * bytes do not end with a zero. They are valid until the result is freed or this thread reads another value.
 * Fails with 22023 outside the result. */
typedef phantomdb_parameter phantomdb_value;
phantomdb_error* phantomdb_get(const phantomdb_result* result, size_t row, size_t column, phantomdb_value* value);
/* The same, but every value other than NULL has the form PHANTOMDB_TEXT. */
phantomdb_error* phantomdb_get_text(const phantomdb_result* result, size_t row, size_t column, phantomdb_value* value);

/* Fills `stream`, a structure of the Arrow C stream interface, with all rows. The stream and its arrays stay valid after
 * the result is freed. Fails with an error of class 22 if a value does not fit its column's Arrow type. */
struct ArrowArrayStream;
phantomdb_error* phantomdb_result_arrow(const phantomdb_result* result, struct ArrowArrayStream* stream);
void phantomdb_result_free(phantomdb_result* result);

/* ---- Servers ---- */

/* Accepts PostgreSQL clients at `address`, which is "host:port", on threads of its own. NULL stands for "127.0.0.1:0",
 * and port 0 for any free port. Clients authenticate as with phantomd. `console` is the address of the web console,
 * or NULL. */
phantomdb_error* phantomdb_serve(phantomdb_database* database, const char* address, const char* console,
                                 phantomdb_server** server);
/* Accepts PostgreSQL clients without a password, at the Unix socket .s.PGSQL.5432 in `folder`. Fails with 42501 unless
 * the folder belongs to the process's user and is closed to all others. */
phantomdb_error* phantomdb_serve_private(phantomdb_database* database, const char* folder, phantomdb_server** server);
int phantomdb_server_port(const phantomdb_server* server);
/* Returns the URL of the console, or NULL. */
const char* phantomdb_server_console(const phantomdb_server* server);
/* Ends the server's sessions with 57P01, and waits for them. */
void phantomdb_server_stop(phantomdb_server* server);

#ifdef __cplusplus
}
#endif

#endif
