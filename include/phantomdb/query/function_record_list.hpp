/// @file Lists the functions of records, and those that finish ordered-set aggregates. query/function_list.hpp explains the columns.
#pragma once

// clang-format off

/// Names with brackets stand for syntax, and only the binder calls them: functions/records.hpp has their arguments.
#define PHANTOMDB_RECORD_FUNCTIONS(X)                                         \
    PHANTOMDB_COMPARISON_OF(X, record, record, record)                        \
    X(record_of_fields, "[row]", (any), record, op | nonstrict | variadic)    \
    X(record_field_at, "[field]", (record, int4, anyelement), anyelement, op | nonstrict)\
    X(call_with_spread, "[variadic]", (anyelement, int4, any), anyelement, op | nonstrict | variadic | stable)\
    X(record_is_null, "[is null]", (record), boolean, op | nonstrict)         \
    X(record_is_not_null, "[is not null]", (record), boolean, op | nonstrict) \
    X(row_to_json, "row_to_json", (record), json, stable)                     \
    X(row_to_json_pretty, "row_to_json", (record, boolean), json, stable)     \
    X(json_populate_record, "json_populate_record", (anyelement, json), anyelement, nonstrict | stable)\
    X(jsonb_populate_record, "jsonb_populate_record", (anyelement, jsonb), anyelement, nonstrict | stable)\
    X(ordered_mode, "[mode]", (anyarray, boolean, text), anyelement, op)      \
    X(percentile_disc, "[percentile_disc]", (anyarray, boolean, float8, text), anyelement, op)\
    X(percentiles_disc, "[percentile_disc]", (anyarray, boolean, array_of(float8), text), anyarray, op)\
    X(percentile_cont, "[percentile_cont]", (anyarray, boolean, float8), anyelement, op)\
    X(percentiles_cont, "[percentile_cont]", (anyarray, boolean, array_of(float8)), anyarray, op)

#define PHANTOMDB_RECORD_ROW_FUNCTIONS(X)                                     \
    X(records_of_call, "[rows]", (record, int4, any), record, op | returns_set | variadic)\
    X(json_populate_recordset, "json_populate_recordset", (anyelement, json), anyelement, returns_set | nonstrict | stable)\
    X(jsonb_populate_recordset, "jsonb_populate_recordset", (anyelement, jsonb), anyelement, returns_set | nonstrict | stable)

// clang-format on
