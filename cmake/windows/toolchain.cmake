# Cross-compiles static programs for 64-bit Windows with mingw-w64:
#
#   tools/windows_dependencies
#   cmake -S . -B build/windows -G Ninja --toolchain cmake/windows/toolchain.cmake -DPHANTOMDB_TESTS=OFF

set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc-posix)
set(CMAKE_CXX_COMPILER x86_64-w64-mingw32-g++-posix)
set(CMAKE_RC_COMPILER x86_64-w64-mingw32-windres)
set(CMAKE_EXE_LINKER_FLAGS_INIT -static)

get_filename_component(phantomdb_root "${CMAKE_CURRENT_LIST_DIR}/../.." ABSOLUTE)
set(PHANTOMDB_WINDOWS_PREFIX "${phantomdb_root}/build/platforms/windows_dependencies/prefix"
    CACHE PATH "The folder into which tools/windows_dependencies installed the libraries")
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES PHANTOMDB_WINDOWS_PREFIX)

# Searches see only the prefix, never the headers, libraries or package files of the host.
list(APPEND CMAKE_FIND_ROOT_PATH "${PHANTOMDB_WINDOWS_PREFIX}")
list(APPEND CMAKE_PREFIX_PATH "${PHANTOMDB_WINDOWS_PREFIX}")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_LIBDIR} "${PHANTOMDB_WINDOWS_PREFIX}/lib/pkgconfig")
unset(ENV{PKG_CONFIG_PATH})
set(OPENSSL_USE_STATIC_LIBS ON)  # FindOpenSSL then adds the system libraries that OpenSSL needs.
