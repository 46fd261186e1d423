/* Checks the promises of phantomdb.h that the Python tests do not reach. Its argument is an empty folder. */
#define _POSIX_C_SOURCE 200809L
#include <phantomdb.h>

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

struct ArrowSchema {
    const char *format, *name, *metadata;
    int64_t flags, n_children;
    struct ArrowSchema **children, *dictionary;
    void (*release)(struct ArrowSchema*);
    void* private_data;
};
struct ArrowArray {
    int64_t length, null_count, offset, n_buffers, n_children;
    const void** buffers;
    struct ArrowArray **children, *dictionary;
    void (*release)(struct ArrowArray*);
    void* private_data;
};
struct ArrowArrayStream {
    int (*get_schema)(struct ArrowArrayStream*, struct ArrowSchema*);
    int (*get_next)(struct ArrowArrayStream*, struct ArrowArray*);
    const char* (*get_last_error)(struct ArrowArrayStream*);
    void (*release)(struct ArrowArrayStream*);
    void* private_data;
};

#define CHECK(condition) check(condition, #condition, __LINE__)
#define FAILS(sqlstate, call) expect(sqlstate, call, __LINE__)
#define OK(call) expect("00000", call, __LINE__)

static void check(int holds, const char* text, int line) {
    if (holds) return;
    fprintf(stderr, "line %d: %s\n", line, text);
    _Exit(1);
}

static void expect(const char* sqlstate, phantomdb_error* error, int line) {
    const char* actual = error ? phantomdb_error_field(error, PHANTOMDB_FIELD_SQLSTATE) : "00000";
    check(strcmp(actual, sqlstate) == 0, error ? phantomdb_error_field(error, PHANTOMDB_FIELD_MESSAGE) : "no error",
          line);
    phantomdb_error_free(error);
}

/* Returns whether the first value of the result has this text, and frees the result. */
static int has_text(phantomdb_result* result, const char* text) {
    phantomdb_value value;
    OK(phantomdb_get_text(result, 0, 0, &value));
    const int is_equal = value.size == strlen(text) && memcmp(value.bytes, text, value.size) == 0;
    phantomdb_result_free(result);
    return is_equal;
}

static int returns(phantomdb_session* session, const char* query, const char* text) {
    phantomdb_result* result;
    OK(phantomdb_run(session, query, &result));
    return has_text(result, text);
}

static void check_opening(void) {
    const char *settings[] = {"work_mem", "12MB", NULL}, *unknown[] = {"nonsense", "1", NULL};
    phantomdb_database* database;
    phantomdb_session* session;
    phantomdb_statement* statement;
    FAILS("22023", phantomdb_open("", NULL, &database));
    FAILS("0A000", phantomdb_open(NULL, settings, &database));
    FAILS("42704", phantomdb_open("unknown", unknown, &database));
    CHECK(database == NULL);
    OK(phantomdb_open("data", settings, &database));
    FAILS("3D000", phantomdb_connect(database, "none", NULL, &session));
    FAILS("28000", phantomdb_connect(database, NULL, "nobody", &session));
    OK(phantomdb_connect(database, NULL, NULL, &session));
    phantomdb_close(database); /* Handles are released in the opposite of the usual order. */
    CHECK(strcmp(phantomdb_setting(session, "work_mem"), "12MB") == 0 && phantomdb_setting(session, "x") == NULL);
    OK(phantomdb_run(session, "create table kept as select 1", NULL));
    OK(phantomdb_run(session, "begin; delete from kept", NULL));
    OK(phantomdb_prepare(session, "table kept", NULL, 0, &statement));
    phantomdb_disconnect(session);
    FAILS("08003", phantomdb_execute(statement, NULL, 0, NULL));
    phantomdb_statement_free(statement);

    OK(phantomdb_open("data", NULL, &database));
    OK(phantomdb_connect(database, NULL, NULL, &session));
    CHECK(returns(session, "select count(*) from kept", "1"));
    phantomdb_disconnect(session);
    phantomdb_close(database);
}

static void check_null_arguments(phantomdb_session* session) {
    phantomdb_statement* statement;
    FAILS("22004", phantomdb_open(NULL, NULL, NULL));
    FAILS("22004", phantomdb_run(NULL, "", NULL));
    FAILS("22004", phantomdb_run(session, NULL, NULL));
    FAILS("22004", phantomdb_prepare(session, "select $1", NULL, 1, &statement));
    FAILS("22004", phantomdb_execute(NULL, NULL, 0, NULL));
    FAILS("22004", phantomdb_get(NULL, 0, 0, NULL));
    FAILS("22021", phantomdb_run(session, "select '\xff'", NULL));
    CHECK(phantomdb_row_count(NULL) == 0 && phantomdb_column_name(NULL, 0) == NULL);
    phantomdb_close(NULL), phantomdb_disconnect(NULL), phantomdb_statement_free(NULL), phantomdb_cancel(NULL);
    phantomdb_result_free(NULL), phantomdb_server_stop(NULL), phantomdb_error_free(NULL);
}

static void check_parameters(phantomdb_session* session) {
    const struct {
        uint32_t type;
        phantomdb_parameter parameter;
        const char *sqlstate, *text;
    } cases[] = {
        {21, {.form = PHANTOMDB_INTEGER, .integer = 32768}, "22003", NULL},
        {1700, {.form = PHANTOMDB_INTEGER, .integer = INT64_MIN}, "00000", "-9223372036854775808"},
        {1700, {.form = PHANTOMDB_REAL, .real = 0.1}, "00000", "0.1"},
        {23, {.form = PHANTOMDB_REAL, .real = 0.5}, "22P02", NULL},
        {16, {.form = PHANTOMDB_BOOLEAN, .integer = 2}, "00000", "t"},
        {17, {.form = PHANTOMDB_BINARY, .bytes = "a\0b", .size = 3}, "00000", "\\x610062"},
        {23, {.form = PHANTOMDB_BINARY, .bytes = "abc", .size = 3}, "22P03", NULL},
        {0, {.form = PHANTOMDB_TEXT}, "00000", ""},
        {0, {.form = PHANTOMDB_TEXT, .size = 1}, "22004", NULL},
        {0, {.form = PHANTOMDB_TEXT, .bytes = "a\0b", .size = 3}, "22021", NULL},
        {0, {.form = 99}, "22023", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; ++i) {
        phantomdb_statement* statement;
        phantomdb_result* result;
        OK(phantomdb_prepare(session, "select $1", &cases[i].type, 1, &statement));
        CHECK(phantomdb_parameter_count(statement) == 1);
        FAILS("08P01", phantomdb_execute(statement, NULL, 0, &result));
        FAILS(cases[i].sqlstate, phantomdb_execute(statement, &cases[i].parameter, 1, &result));
        CHECK(cases[i].text ? has_text(result, cases[i].text) : result == NULL);
        phantomdb_statement_free(statement);
    }
}

static void count_warning(void* count, const phantomdb_error* notice) {
    *(int*)count += strcmp(phantomdb_error_field(notice, PHANTOMDB_FIELD_SEVERITY), "WARNING") == 0;
}

static void check_transactions(phantomdb_session* session) {
    int warnings = 0;
    phantomdb_statement* query;
    phantomdb_result* result;
    phantomdb_on_notice(session, count_warning, &warnings);
    OK(phantomdb_run(session, "select 1; create table t as select 1 as a; commit; begin", &result));
    CHECK(warnings == 1 && phantomdb_transaction_status(session) == 'T');
    CHECK(!phantomdb_returns_rows(result) && phantomdb_column_count(result) == 0 &&
          phantomdb_affected_rows(result) == -1);
    phantomdb_result_free(result);
    phantomdb_on_notice(session, NULL, NULL);

    OK(phantomdb_prepare(session, "select * from t", NULL, 0, &query));
    FAILS("22004", phantomdb_execute(query, NULL, 1, NULL));
    FAILS("0A000", phantomdb_run(session, "copy t from stdin", NULL));
    CHECK(phantomdb_transaction_status(session) == 'E');
    FAILS("25P02", phantomdb_execute(query, NULL, 0, NULL));
    OK(phantomdb_run(session, "rollback; alter table t alter a type text using 'changed'", NULL));
    OK(phantomdb_execute(query, NULL, 0, &result));
    CHECK(has_text(result, "changed"));
    OK(phantomdb_run(session, "begin; alter table t alter a type date using '2020-01-02'", NULL));
    OK(phantomdb_execute(query, NULL, 0, &result));
    CHECK(has_text(result, "2020-01-02"));
    OK(phantomdb_run(session, "rollback", NULL));
    OK(phantomdb_execute(query, NULL, 0, &result));
    CHECK(has_text(result, "changed"));
    phantomdb_statement_free(query);

    const uint64_t version = phantomdb_settings_version(session);
    OK(phantomdb_run(session, "set timezone = 'Asia/Tokyo'; select '2020-01-01 00:00Z'::timestamptz", &result));
    OK(phantomdb_run(session, "reset timezone", NULL));
    CHECK(phantomdb_settings_version(session) > version && has_text(result, "2020-01-01 09:00:00+09"));
}

static void check_arrow(phantomdb_session* session) {
    phantomdb_result* result;
    phantomdb_value value;
    struct ArrowArrayStream stream;
    struct ArrowSchema schema;
    struct ArrowArray batch, end;
    OK(phantomdb_run(session,
                     "select i, nullif(i, 3)::text, array[i / 4.0, 1e15], i > 2, now(), i * interval '1 day'"
                     " from generate_series(1, 5000) i",
                     &result));
    FAILS("22023", phantomdb_get(result, 5000, 0, &value));
    FAILS("22023", phantomdb_get(result, 0, 6, &value));
    OK(phantomdb_get(result, 2, 1, &value));
    CHECK(value.form == PHANTOMDB_NULL && phantomdb_column_type(result, 2) == 1231);
    OK(phantomdb_result_arrow(result, &stream));
    phantomdb_result_free(result);
    CHECK(stream.get_schema(&stream, &schema) == 0 && stream.get_next(&stream, &batch) == 0);
    CHECK(stream.get_next(&stream, &end) == 0 && end.release == NULL);
    stream.release(&stream);
    CHECK(schema.n_children == 6 && strcmp(schema.children[2]->format, "+L") == 0 &&
          batch.children[1]->null_count == 1);
    schema.release(&schema);
    struct ArrowArray moved = *batch.children[0];
    batch.children[0]->release = NULL;
    batch.release(&batch);
    CHECK(moved.length == 5000 && ((const int32_t*)moved.buffers[1])[4999] == 5000);
    moved.release(&moved);

    OK(phantomdb_run(session, "select 1, 'NaN'::numeric", &result));
    FAILS("22003", phantomdb_result_arrow(result, &stream));
    CHECK(stream.release == NULL);
    phantomdb_result_free(result);
}

static atomic_int has_returned;

static void* sleep_long(void* session) {
    FAILS("57014", phantomdb_run(session, "select pg_sleep(600)", NULL));
    has_returned = 1;
    return NULL;
}

static void check_cancel_on_a_small_stack(phantomdb_session* session) {
    pthread_t thread;
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, 128 << 10);
    CHECK(pthread_create(&thread, &attributes, sleep_long, session) == 0);
    while (!has_returned) {
        nanosleep(&(struct timespec){.tv_nsec = 5000000}, NULL);
        phantomdb_cancel(session);
    }
    pthread_join(thread, NULL);
    pthread_attr_destroy(&attributes);
    CHECK(returns(session, "select 1", "1"));
}

static void check_servers(phantomdb_database* database) {
    phantomdb_server* server;
    OK(phantomdb_serve(database, NULL, NULL, &server));
    CHECK(phantomdb_server_port(server) > 0 && phantomdb_server_console(server) == NULL);
    phantomdb_server_stop(server);
    FAILS("58P01", phantomdb_serve_private(database, "socket", &server));
    CHECK(mkdir("socket", 0700) == 0 && chmod("socket", 0750) == 0);
    FAILS("42501", phantomdb_serve_private(database, "socket", &server));
    CHECK(chmod("socket", 0700) == 0);
    OK(phantomdb_serve_private(database, "socket", &server));
    CHECK(access("socket/.s.PGSQL.5432", F_OK) == 0);
    phantomdb_server_stop(server);
}

static int is_in_doubt(phantomdb_error* error) {
    CHECK(error != NULL);
    const int answer = phantomdb_error_in_doubt(error);
    FAILS("40001", error);
    return answer;
}

static void check_failures_after_a_commit(phantomdb_session* session) {
    phantomdb_statement* statement;
    OK(phantomdb_run(session,
                     "create table paid (); create procedure pay(commits bool) language plpgsql as $$ begin "
                     "insert into paid default values; if commits then commit; end if; "
                     "raise serialization_failure; end $$",
                     NULL));
    CHECK(!is_in_doubt(phantomdb_run(session, "call pay(false)", NULL)));
    CHECK(is_in_doubt(phantomdb_run(session, "call pay(true)", NULL)));
    OK(phantomdb_prepare(session, "call pay(true)", NULL, 0, &statement));
    CHECK(is_in_doubt(phantomdb_execute(statement, NULL, 0, NULL)));
    phantomdb_statement_free(statement);
    CHECK(returns(session, "select count(*) from paid", "2"));
}

int main(int argument_count, char** arguments) {
    phantomdb_database* database;
    phantomdb_session* session;
    CHECK(argument_count == 2 && chdir(arguments[1]) == 0);
    check_opening();
    OK(phantomdb_open(NULL, NULL, &database));
    OK(phantomdb_connect(database, NULL, NULL, &session));
    check_null_arguments(session);
    check_parameters(session);
    check_transactions(session);
    check_failures_after_a_commit(session);
    check_arrow(session);
    check_cancel_on_a_small_stack(session);
    check_servers(database);
    phantomdb_disconnect(session);
    phantomdb_close(database);
    return 0;
}
