/* The program examples/from_c.c: a script, a prepared statement, typed values and an error. */
#include <phantomdb.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void check(phantomdb_error* error) {
    if (error == NULL) return;
    fprintf(stderr, "%s: %s\n", phantomdb_error_field(error, PHANTOMDB_FIELD_SQLSTATE),
            phantomdb_error_field(error, PHANTOMDB_FIELD_MESSAGE));
    exit(1);
}

static phantomdb_error* add_product(phantomdb_statement* insert, int64_t id, const char* name, const char* price) {
    const phantomdb_parameter parameters[] = {
        {.form = PHANTOMDB_INTEGER, .integer = id},
        {.form = PHANTOMDB_TEXT, .bytes = name, .size = strlen(name)},
        {.form = PHANTOMDB_TEXT, .bytes = price, .size = strlen(price)},
    };
    return phantomdb_execute(insert, parameters, 3, NULL);
}

static void print_rows(const phantomdb_result* result) {
    for (size_t row = 0; row < phantomdb_row_count(result); ++row) {
        for (size_t column = 0; column < phantomdb_column_count(result); ++column) {
            phantomdb_value value;
            check(phantomdb_get(result, row, column, &value));
            printf("%s%s=", column == 0 ? "" : ", ", phantomdb_column_name(result, column));
            switch (value.form) {
                case PHANTOMDB_NULL: printf("NULL"); break;
                case PHANTOMDB_BOOLEAN: printf("%s", value.integer ? "yes" : "no"); break;
                case PHANTOMDB_INTEGER: printf("%" PRId64, value.integer); break;
                case PHANTOMDB_REAL: printf("%g", value.real); break;
                default: printf("%.*s", (int)value.size, value.bytes);
            }
        }
        printf("\n");
    }
}

int main(void) {
    phantomdb_database* database;
    phantomdb_session* session;
    check(phantomdb_open("shop.phantom", NULL, &database));
    check(phantomdb_connect(database, NULL, NULL, &session));
    check(phantomdb_run(session,
                        "drop table if exists products;"
                        "create table products (id int primary key, name text not null, price numeric(8, 2))",
                        NULL));

    phantomdb_statement* insert;
    check(phantomdb_prepare(session, "insert into products values ($1, $2, $3)", NULL, 0, &insert));
    check(add_product(insert, 1, "tea", "4.5"));
    check(add_product(insert, 2, "teapot", "31"));

    phantomdb_error* error = add_product(insert, 2, "cup", "6");
    printf("%s from %s: %s\n", phantomdb_error_field(error, PHANTOMDB_FIELD_SQLSTATE),
           phantomdb_error_field(error, PHANTOMDB_FIELD_CONSTRAINT),
           phantomdb_error_field(error, PHANTOMDB_FIELD_DETAIL));
    phantomdb_error_free(error);

    phantomdb_result* result;
    check(phantomdb_run(session, "select id, name, price, price < 10 as cheap from products order by id", &result));
    print_rows(result);

    phantomdb_result_free(result);
    phantomdb_statement_free(insert);
    phantomdb_disconnect(session);
    phantomdb_close(database);
    return 0;
}
