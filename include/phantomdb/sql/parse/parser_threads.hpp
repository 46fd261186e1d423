/// @file Defines `prepare_thread_for_parser`, which keeps libpg_query from using up the thread-specific keys of the process.
///
/// `pg_query_init` of libpg_query 15 creates a pthread key for each thread that parses, and never deletes it. glibc has 1,024. The
/// library skips that function on a thread that is marked as initialized, so its other two steps are taken here, with one key for
/// all threads. Private to the library.
#pragma once

#include <phantomdb/env/thread_exit.hpp>

#include <pg_query.h>

#include <csignal>

// The library exports these, but pg_query.h does not declare them.
extern "C" {
extern __thread std::sig_atomic_t pg_query_initialized;
void MemoryContextInit();
void SetDatabaseEncoding(int encoding);
}

namespace phantomdb::sql {

/// Call this before any function of libpg_query. The thread's parser memory is freed when the thread ends.
inline void prepare_thread_for_parser() {
    if (pg_query_initialized != 0) return;
    constexpr int utf8_encoding = 6;
    pg_query_initialized = 1;
    MemoryContextInit();
    SetDatabaseEncoding(utf8_encoding);
    // A thread_local object would not do: the main thread destroys those before static databases close, which may parse.
    env::call_at_thread_exit([](void*) {
        pg_query_exit();
        pg_query_initialized = 0;
    });
}

}  // namespace phantomdb::sql
