# Builds the compression libraries.

# Debian has a Windows build of zlib. Only its static library goes into the prefix.
set(source /usr/x86_64-w64-mingw32)
if(NOT EXISTS "${source}/lib/libz.a")
    message(FATAL_ERROR "zlib for Windows is missing. Install libz-mingw-w64-dev.")
endif()
file(STRINGS "${source}/include/zlib.h" version REGEX "^#define ZLIB_VERSION")
string(REGEX MATCH "[0-9.]+" version "${version}")
file(COPY "${source}/lib/libz.a" DESTINATION "${prefix}/lib")
install_headers(include/zlib.h include/zconf.h)
install_pkg_config(zlib -lz)
install_license(zlib /usr/share/doc/libz-mingw-w64-dev/copyright)

select_package(lz4)
static_library(lz4 lib/*.c DEFINE XXH_NAMESPACE=LZ4_ OPTIONS -O2)
install_headers(lib/lz4.h lib/lz4hc.h lib/lz4frame.h)
install_pkg_config(liblz4 -llz4)

select_package(libzstd)
static_library(zstd lib/common/*.c lib/compress/*.c lib/decompress/*.c DEFINE ZSTD_DISABLE_ASM OPTIONS -O2)
install_headers(lib/zstd.h lib/zstd_errors.h)
install_pkg_config(libzstd -lzstd)

select_package(brotli)
static_library(brotlidec c/common/*.c c/dec/*.c OPTIONS -O2)
install_headers(c/include/brotli)
install_pkg_config(libbrotlidec -lbrotlidec)

select_package(snappy)
block()
    set(HAVE_SYS_UIO_H_01 0)
    set(PROJECT_VERSION_MAJOR ${major})
    set(PROJECT_VERSION_MINOR ${minor})
    set(PROJECT_VERSION_PATCH ${patch})
    configure_file("${source}/snappy-stubs-public.h.in" "${prefix}/include/snappy-stubs-public.h")
endblock()
static_library(snappy snappy.cc snappy-sinksource.cc snappy-stubs-internal.cc
               DEFINE HAVE_BUILTIN_CTZ HAVE_BUILTIN_EXPECT OPTIONS -O2)
set_target_properties(snappy PROPERTIES CXX_STANDARD 11)
install_headers(snappy.h snappy-sinksource.h)
install_pkg_config(snappy -lsnappy)
