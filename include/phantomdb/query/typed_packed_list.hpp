/// @file Lists the functions of packed types that typed queries can call, in the form of query/function_list.hpp.
///
/// A row repeats the signature of a function in functions/packed/registry.hpp, and so gives it a constant id. The registry
/// checks each row when it is filled. Calls are resolved by name and types, so the rows have no enumerators.
#pragma once

// clang-format off
#define PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, range, bound) \
    X(, "=", (range, range), boolean, op) \
    X(, "<>", (range, range), boolean, op) \
    X(, "<", (range, range), boolean, op) \
    X(, "<=", (range, range), boolean, op) \
    X(, ">", (range, range), boolean, op) \
    X(, ">=", (range, range), boolean, op) \
    X(, "&&", (range, range), boolean, op) \
    X(, "@>", (range, range), boolean, op) \
    X(, "<@", (range, range), boolean, op) \
    X(, "-|-", (range, range), boolean, op) \
    X(, "<<", (range, range), boolean, op) \
    X(, ">>", (range, range), boolean, op) \
    X(, "@>", (range, bound), boolean, op) \
    X(, "lower", (range), bound, 0) \
    X(, "upper", (range), bound, 0) \
    X(, "isempty", (range), boolean, 0)

#define PHANTOMDB_TYPED_PACKED_FUNCTIONS(X) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, int4range, int4) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, int8range, int8) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, numrange, numeric) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, daterange, date) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, tsrange, timestamp) \
    PHANTOMDB_TYPED_RANGE_FUNCTIONS(X, tstzrange, timestamptz) \
    X(, "<->", (point, point), float8, op) \
    X(, "<->", (vector, vector), float8, op) \
    X(, "<#>", (vector, vector), float8, op) \
    X(, "<=>", (vector, vector), float8, op) \
    X(, "<+>", (vector, vector), float8, op) \
    X(, "=", (vector, vector), boolean, op) \
    X(, "<>", (vector, vector), boolean, op) \
    X(, "+", (vector, vector), vector, op) \
    X(, "-", (vector, vector), vector, op) \
    X(, "*", (vector, vector), vector, op) \
    X(, "vector_norm", (vector), float8, 0) \
    X(, "l2_normalize", (vector), vector, 0) \
    X(, "~=", (point, point), boolean, op) \
    X(, "@@", (tsvector, tsquery), boolean, op) \
    X(, "portable_to_tsvector", (text, text), tsvector, 0) \
    X(, "portable_websearch_to_tsquery", (text, text), tsquery, 0)
// clang-format on
