/// @file Defines what surrounds each call of the C API: errors in place of exceptions, and checks of its caller.
#pragma once

#include <phantomdb.h>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/stack_left.hpp>

#include <cstddef>
#include <string>

/// An error or a notice. It is immutable once the caller has it.
struct phantomdb_error {
    phantomdb::error report;
    char const* severity = "ERROR";
    std::string position{};
    bool is_in_doubt = false;
};

namespace phantomdb::c_api {

/// Converts the exception that is being handled. `may_commit` says whether the failed step could have committed, and
/// `has_committed` whether an earlier step of the same call has.
phantomdb_error* current_error(bool may_commit = false, bool has_committed = false) noexcept;

/// Calls `work`, and returns what it throws.
template <class Work>
phantomdb_error* catching(Work const& work) noexcept {
    try {
        work();
        return nullptr;
    } catch (...) {
        return current_error();
    }
}

/// Returns `*pointer`. Throws `null_value_not_allowed` for a null pointer.
template <class T>
T& required(T* pointer, char const* argument) {
    if (pointer == nullptr) throw error(errc::null_value_not_allowed, std::string(argument) + " must not be NULL");
    return *pointer;
}

/// Calls `work` on a new thread with a large stack, waits for it, and throws what it has thrown.
void run_on_new_thread(function_ref<void()> work);

/// Calls `work` with enough stack for the engine, which the threads of some languages lack.
template <class Work>
void with_stack(Work const& work) {
    constexpr std::size_t least_stack_bytes = std::size_t{768} << 10;
    if (stack_left() >= least_stack_bytes) work();
    else run_on_new_thread(work);
}

/// Deletes a handle, whose destructor may run statements.
template <class Handle>
void destroy(Handle* handle) noexcept {
    try {
        with_stack([&] { delete handle; });
    } catch (...) {  // The system has no thread to spare.
        delete handle;
    }
}

/// Counts as a user of the engine while it lives. The engine's threads do not survive a fork, so a process that was
/// forked while a user existed cannot run the engine.
class engine_user {
public:
    /// Throws `object_not_in_prerequisite_state` in such a process.
    engine_user();
    ~engine_user();
    engine_user(engine_user const&) = delete;
    engine_user& operator=(engine_user const&) = delete;

    static bool is_forked() { return is_forked_; }
    /// Throws `object_not_in_prerequisite_state` in such a process.
    static void refuse_forked();

private:
    static inline bool is_forked_ = false;  ///< A child sets this while it has only one thread.
};

}  // namespace phantomdb::c_api
