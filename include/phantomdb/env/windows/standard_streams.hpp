/// @file Defines `prepare_standard_streams` for programs on Windows. It includes <windows.h>.
#pragma once

#if defined(_WIN32)

#include <fcntl.h>
#include <io.h>
#include <windows.h>

#include <cstdio>
#include <cstdlib>

namespace phantomdb::env {

inline HANDLE standard_handle(int descriptor) {
    return ::GetStdHandle(descriptor == 0 ? STD_INPUT_HANDLE : descriptor == 1 ? STD_OUTPUT_HANDLE : STD_ERROR_HANDLE);
}

/// `isatty` would be true for NUL too.
inline bool is_console(int descriptor) {
    DWORD mode = 0;
    return ::GetConsoleMode(standard_handle(descriptor), &mode) != 0;
}

/// Makes files and pipes pass bytes unchanged, and the console show UTF-8 until the program exits.
inline void prepare_standard_streams() {
    _fmode = _O_BINARY;
    for (int descriptor = is_console(0) ? 1 : 0; descriptor <= 2; ++descriptor) ::_setmode(descriptor, _O_BINARY);
    std::setvbuf(stderr, nullptr, _IONBF, 0);
    if (is_console(1)) std::setvbuf(stdout, nullptr, _IONBF, 0);  // The default writes single bytes of characters.
    if (!is_console(1) && !is_console(2)) return;
    static UINT const code_page = ::GetConsoleOutputCP();
    ::SetConsoleOutputCP(CP_UTF8);
    std::atexit([] { ::SetConsoleOutputCP(code_page); });
}

}  // namespace phantomdb::env

#endif
