# Builds Expat, libzip, libxlsxwriter and SQLite.

select_package(expat)
write_if_changed("${generated}/expat/expat_config.h" "")
static_library(expat expat/lib/*.c INCLUDE "${generated}/expat"
               DEFINE XML_STATIC BYTEORDER=1234 XML_CONTEXT_BYTES=1024 XML_DTD XML_GE=1 XML_NS)
install_headers(expat/lib/expat.h expat/lib/expat_external.h)
install_pkg_config(expat -lexpat -DXML_STATIC)

# Spreadsheets need only deflate, so libzip gets no bzip2, xz or AES. Its lib folder builds without the feature tests
# of its top folder.
select_package(libzip)
block()
    set(PROJECT_SOURCE_DIR "${source}")
    set(PROJECT_BINARY_DIR "${generated}/libzip")
    set(libzip_VERSION ${version})
    set(libzip_VERSION_MAJOR ${major})
    set(libzip_VERSION_MINOR ${minor})
    set(libzip_VERSION_PATCH ${patch})
    set(ZIP_STATIC ON)
    set(ZIP_NULLABLE_DEFINES "#define _Nullable\n#define _Nonnull")
    set(LIBZIP_TYPES_INCLUDE "#include <inttypes.h>")
    foreach(bits 8 16 32 64)
        set(ZIP_INT${bits}_T int${bits}_t)
        set(ZIP_UINT${bits}_T uint${bits}_t)
    endforeach()
    foreach(feature FILENO FSEEKO FTELLO SNPRINTF STDBOOL_H STRCASECMP STRDUP STRINGS_H STRTOLL STRTOULL UNISTD_H)
        set(HAVE_${feature} ON)
    endforeach()
    set(SIZEOF_OFF_T 8)
    set(SIZEOF_SIZE_T 8)
    configure_file("${source}/cmake-zipconf.h.in" "${prefix}/include/zipconf.h")
    configure_file("${source}/cmake-config.h.in" "${PROJECT_BINARY_DIR}/config.h")
    edit_source(lib/CMakeLists.txt [[file(WRITE ${CMAKE_BINARY_DIR}/zip_err_str.c]]
                [[write_if_changed(${CMAKE_BINARY_DIR}/zip_err_str.c]])
    add_library(ZLIB::ZLIB INTERFACE IMPORTED)
    add_subdirectory("${source}/lib" libzip)
endblock()
target_compile_definitions(zip PRIVATE _FILE_OFFSET_BITS=64 ${lean_windows})
install_headers(lib/zip.h)
install_pkg_config(libzip "-lzip -lz")

select_package(libxlsxwriter)
static_library(xlsxwriter src/*.c third_party/minizip/io*.c third_party/minizip/zip.c third_party/md5/md5.c
               third_party/tmpfileplus/tmpfileplus.c INCLUDE include DEFINE NOCRYPT NOUNCRYPT)
# The bundled MD5 functions have the same names as those of OpenSSL.
target_compile_definitions(xlsxwriter PRIVATE MD5_Init=lxw_md5_init MD5_Update=lxw_md5_update MD5_Final=lxw_md5_final)
install_headers(include/xlsxwriter.h include/xlsxwriter)
install_pkg_config(xlsxwriter "-lxlsxwriter -lz")

select_package(sqlite3)
set(build "${generated}/sqlite3")
file(MAKE_DIRECTORY "${build}")
add_custom_command(OUTPUT "${build}/sqlite3.c" "${prefix}/include/sqlite3.h" WORKING_DIRECTORY "${build}" VERBATIM
    COMMAND make -s -f "${source}/main.mk" "TOP=${source}" BCC=cc sqlite3.c
    COMMAND ${CMAKE_COMMAND} -E copy sqlite3.h "${prefix}/include")
add_library(sqlite3 STATIC "${build}/sqlite3.c")
target_compile_definitions(sqlite3 PRIVATE SQLITE_OMIT_LOAD_EXTENSION SQLITE_USE_URI SQLITE_ENABLE_MATH_FUNCTIONS
                           SQLITE_SOUNDEX SQLITE_ALLOW_ROWID_IN_VIEW SQLITE_LIKE_DOESNT_MATCH_BLOBS)
install_pkg_config(sqlite3 -lsqlite3)
