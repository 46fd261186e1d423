/// @file Defines `prepare_thread_for_parser`, which keeps libpg_query from using up the thread-specific keys of the process.
///
/// `pg_query_init` of libpg_query 15 creates a pthread key for each thread that parses, and never deletes it. glibc has 1,024. The
/// library skips that function on a thread that is marked as initialized, so its other two steps are taken here, with one key for
/// all threads. Private to the library.
#pragma once

#include <pg_query.h>
#include <pthread.h>

#include <csignal>
#include <optional>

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
    // A thread_local object would not do: the main thread destroys those before static databases close, which may parse.
    static std::optional<pthread_key_t> const exit_key = []() -> std::optional<pthread_key_t> {
        auto const at_thread_exit = [](void*) {
            pg_query_exit();
            pg_query_initialized = 0;
        };
        pthread_key_t key{};
        if (::pthread_key_create(&key, at_thread_exit) != 0) return std::nullopt;
        return key;
    }();
    constexpr int utf8_encoding = 6;
    pg_query_initialized = 1;
    MemoryContextInit();
    SetDatabaseEncoding(utf8_encoding);
    if (exit_key) ::pthread_setspecific(*exit_key, &exit_key);  // The destructor runs for any value but null.
}

}  // namespace phantomdb::sql
