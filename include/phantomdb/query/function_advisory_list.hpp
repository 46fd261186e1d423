/// @file Lists the advisory lock functions, which query/function_system_list.hpp includes.
#pragma once

// clang-format off

#define PHANTOMDB_ADVISORY_FUNCTIONS(X)                                                                  \
    X(pg_advisory_lock, "pg_advisory_lock", (int8), void_, volatile_)                                    \
    X(pg_advisory_lock_shared, "pg_advisory_lock_shared", (int8), void_, volatile_)                      \
    X(pg_try_advisory_lock, "pg_try_advisory_lock", (int8), boolean, volatile_)                          \
    X(pg_try_advisory_lock_shared, "pg_try_advisory_lock_shared", (int8), boolean, volatile_)            \
    X(pg_advisory_xact_lock, "pg_advisory_xact_lock", (int8), void_, volatile_)                          \
    X(pg_advisory_xact_lock_shared, "pg_advisory_xact_lock_shared", (int8), void_, volatile_)            \
    X(pg_try_advisory_xact_lock, "pg_try_advisory_xact_lock", (int8), boolean, volatile_)                \
    X(pg_try_advisory_xact_lock_shared, "pg_try_advisory_xact_lock_shared", (int8), boolean, volatile_)  \
    X(pg_advisory_unlock, "pg_advisory_unlock", (int8), boolean, volatile_)                              \
    X(pg_advisory_unlock_shared, "pg_advisory_unlock_shared", (int8), boolean, volatile_)                \
    X(pg_advisory_unlock_all, "pg_advisory_unlock_all", (), void_, volatile_)
