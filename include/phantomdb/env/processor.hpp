/// @file Defines which optional instructions a program can use.
#pragma once

namespace phantomdb::env {

inline bool can_use_avx2() {
#if defined(__x86_64__) && !defined(_WIN32)  // GCC does not align the stack for AVX2 on Windows.
    return __builtin_cpu_supports("avx2") != 0;
#else
    return false;
#endif
}

}  // namespace phantomdb::env
