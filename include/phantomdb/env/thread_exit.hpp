/// @file Defines `call_at_thread_exit`.
#pragma once

#include <pthread.h>

#include <cstdlib>
#include <optional>

namespace phantomdb::env {

namespace detail {

struct thread_exit_call {
    void (*function)(void*);
    void* argument;
    thread_exit_call* earlier;
};

inline std::optional<pthread_key_t> thread_exit_key() {
    static auto const shared_key = []() -> std::optional<pthread_key_t> {
        auto const run_calls = [](void* latest) {
            while (latest != nullptr) {
                auto const call = *static_cast<thread_exit_call*>(latest);
                std::free(latest);
                call.function(call.argument);
                latest = call.earlier;
            }
        };
        pthread_key_t key{};
        if (::pthread_key_create(&key, run_calls) != 0) return std::nullopt;
        return key;
    }();
    return shared_key;
}

#if defined(_WIN32)
/// mingw-w64's g++ frees a thread's variables in the destructor of another key, and destructors run in the order of
/// their keys. So this key has to exist before the first use of a `thread_local` variable.
[[gnu::constructor(101)]] inline void create_thread_exit_key() { thread_exit_key(); }
#endif

}  // namespace detail

/// Calls `function(argument)` when this thread ends, while its `thread_local` variables without destructors are still
/// valid. The latest call comes first. Nothing is called when the process exits, or if memory or keys have run out.
inline void call_at_thread_exit(void (*function)(void*), void* argument = nullptr) noexcept {
    using call = detail::thread_exit_call;
    auto const key = detail::thread_exit_key();
    if (!key) return;
    auto* const latest = static_cast<call*>(std::malloc(sizeof(call)));  // A memory limit must not refuse this.
    if (latest == nullptr) return;
    *latest = {function, argument, static_cast<call*>(::pthread_getspecific(*key))};
    if (::pthread_setspecific(*key, latest) != 0) std::free(latest);
}

}  // namespace phantomdb::env
