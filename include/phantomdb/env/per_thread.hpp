/// @file Defines `per_thread`, which stands in for `thread_local` where the object has a destructor.
///
/// mingw-w64's g++ frees the memory of a thread's variables before it runs their destructors. There the object lives on the heap.
#pragma once

#include <cstddef>  // says whether this is libstdc++

#if defined(_WIN32) && defined(__GLIBCXX__)
#include <phantomdb/env/thread_exit.hpp>
#endif

namespace phantomdb {

/// The calling thread's `T`: made at the first call, destroyed when the thread ends. `Name` tells objects of one type
/// apart: `per_thread<std::string, struct last_key>()`.
template <class T, class Name = T>
[[gnu::always_inline]] inline T& per_thread() {
#if defined(_WIN32) && defined(__GLIBCXX__)
    thread_local constinit T* object = nullptr;
    if (object == nullptr) {
        object = new T();
        env::call_at_thread_exit([](void* ended) { delete static_cast<T*>(ended); }, object);
    }
    return *object;
#else
    thread_local T object;
    return object;
#endif
}

}  // namespace phantomdb
