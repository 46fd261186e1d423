/// @file Defines `fiber`, a function that can pause in the middle and go on later, all on one thread.
///
///     fiber counting([&] { for (int i = 0; i < 3; ++i) { seen.push_back(i); fiber::pause(); } });
///     while (!counting.is_done()) counting.resume();
///
/// What waits for something that the same thread has to do can so be run as it is: a commit, for instance. Never pause while a lock is
/// held that others need. A fiber has its own exceptions under way, so it may pause in a handler and while its stack unwinds. Linux only.
#pragma once

#include <phantomdb/base/assert.hpp>

#include <cxxabi.h>
#include <sys/mman.h>
#include <ucontext.h>

#include <cstddef>
#include <cstring>
#include <exception>
#include <functional>
#include <new>
#include <utility>

#if defined(__SANITIZE_ADDRESS__)
#define PHANTOMDB_FIBER_ASAN 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define PHANTOMDB_FIBER_ASAN 1
#endif
#endif
#ifdef PHANTOMDB_FIBER_ASAN
#include <sanitizer/common_interface_defs.h>
#endif

#ifndef __GLIBCXX__  // libc++abi has it, and does not declare it
namespace __cxxabiv1 {
struct __cxa_eh_globals;
extern "C" __cxa_eh_globals* __cxa_get_globals();
}  // namespace __cxxabiv1
#endif

namespace phantomdb::sim {

/// Has to be done before it is destroyed.
class fiber {
public:
    explicit fiber(std::function<void()> run) : run_(std::move(run)) {
        stack_ =
            ::mmap(nullptr, stack_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (stack_ == MAP_FAILED) throw std::bad_alloc();
        ::mprotect(stack_, guard_bytes, PROT_NONE);  // who needs more is to hear of it
        ::getcontext(&inside_);
        inside_.uc_stack.ss_sp = stack_;
        inside_.uc_stack.ss_size = stack_bytes;
        inside_.uc_link = nullptr;
        ::makecontext(&inside_, &fiber::begin, 0);
    }
    fiber(fiber const&) = delete;
    fiber& operator=(fiber const&) = delete;
    ~fiber() {
        PHANTOMDB_ASSERT(done_ || !begun_);
        ::munmap(stack_, stack_bytes);
    }

    bool is_done() const { return done_; }

    /// Goes on until it pauses or ends; throws what it threw. Not from inside of a fiber.
    void resume() {
        PHANTOMDB_ASSERT(running_ == nullptr && !done_);
        begun_ = true;
        running_ = this;
        swap_exceptions();
        leave(&outside_fake_, stack_, stack_bytes);
        ::swapcontext(&outside_, &inside_);
        arrive(outside_fake_, nullptr, nullptr);
        swap_exceptions();
        running_ = nullptr;
        if (thrown_ != nullptr) std::rethrow_exception(std::exchange(thrown_, nullptr));
    }
    /// Of the fiber that runs: back to who has resumed it.
    static void pause() {
        fiber& self = *running_;
        leave(&self.inside_fake_, self.outside_stack_, self.outside_stack_bytes_);
        ::swapcontext(&self.inside_, &self.outside_);
        arrive(self.inside_fake_, &self.outside_stack_, &self.outside_stack_bytes_);
    }

private:
    static constexpr std::size_t stack_bytes = std::size_t{2} << 20, guard_bytes = 4096;

    /// What the runtime keeps by thread (Itanium C++ ABI, 2.2.2).
    struct exceptions_under_way {
        void* caught = nullptr;
        unsigned uncaught = 0;
    };
    void swap_exceptions() {
        void* const globals = __cxxabiv1::__cxa_get_globals();
        exceptions_under_way before;
        std::memcpy(static_cast<void*>(&before), globals, sizeof before);
        std::memcpy(globals, &exceptions_, sizeof before);
        exceptions_ = before;
    }

    static void begin() {
        fiber& self = *running_;
        arrive(nullptr, &self.outside_stack_, &self.outside_stack_bytes_);
        try {
            self.run_();
        } catch (...) {
            self.thrown_ = std::current_exception();
        }
        self.done_ = true;
        leave(nullptr, self.outside_stack_, self.outside_stack_bytes_);
        ::setcontext(&self.outside_);
    }

    // The address sanitizer wants to know which stack is in use.
#ifdef PHANTOMDB_FIBER_ASAN
    static void leave(void** fake, void const* to, std::size_t bytes) {
        __sanitizer_start_switch_fiber(fake, to, bytes);
    }
    static void arrive(void* fake, void const** from, std::size_t* bytes) {
        __sanitizer_finish_switch_fiber(fake, from, bytes);
    }
#else
    static void leave(void**, void const*, std::size_t) {}
    static void arrive(void*, void const**, std::size_t*) {}
#endif

    static inline thread_local fiber* running_ = nullptr;

    std::function<void()> run_;
    void* stack_ = nullptr;
    ::ucontext_t inside_{}, outside_{};
    void *inside_fake_ = nullptr, *outside_fake_ = nullptr;
    void const* outside_stack_ = nullptr;
    std::size_t outside_stack_bytes_ = 0;
    bool begun_ = false, done_ = false;
    std::exception_ptr thrown_;
    exceptions_under_way exceptions_;  // its own while it pauses, else those of who resumed it
};

}  // namespace phantomdb::sim
