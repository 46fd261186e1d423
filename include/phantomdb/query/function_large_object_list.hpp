/// @file Lists the large object functions, which query/function_system_list.hpp includes. Those before `lo_open` write.
#pragma once

// clang-format off

#define PHANTOMDB_LARGE_OBJECT_FUNCTIONS(X) \
    X(lo_create, "lo_create", (oid), oid, volatile_) \
    X(lo_creat, "lo_creat", (int4), oid, volatile_) \
    X(lo_from_bytea, "lo_from_bytea", (oid, bytea), oid, volatile_) \
    X(lo_unlink, "lo_unlink", (oid), int4, volatile_) \
    X(lo_put, "lo_put", (oid, int8, bytea), void_, volatile_) \
    X(lowrite, "lowrite", (int4, bytea), int4, volatile_) \
    X(lo_truncate, "lo_truncate", (int4, int4), int4, volatile_) \
    X(lo_truncate64, "lo_truncate64", (int4, int8), int4, volatile_) \
    X(lo_open, "lo_open", (oid, int4), int4, volatile_) \
    X(lo_close, "lo_close", (int4), int4, volatile_) \
    X(loread, "loread", (int4, int4), bytea, volatile_) \
    X(lo_lseek, "lo_lseek", (int4, int4, int4), int4, volatile_) \
    X(lo_lseek64, "lo_lseek64", (int4, int8, int4), int8, volatile_) \
    X(lo_tell, "lo_tell", (int4), int4, volatile_) \
    X(lo_tell64, "lo_tell64", (int4), int8, volatile_) \
    X(lo_get, "lo_get", (oid), bytea, volatile_) \
    X(lo_get_part, "lo_get", (oid, int8, int4), bytea, volatile_)
