/// @file Defines `native`, the environment of the system that the program is compiled for.
#pragma once

#if defined(_WIN32)
#include <phantomdb/env/windows.hpp>
#else
#include <phantomdb/env/posix.hpp>
#endif

namespace phantomdb::env {

#if defined(_WIN32)
using native = windows;
#else
using native = posix;
#endif

}  // namespace phantomdb::env
