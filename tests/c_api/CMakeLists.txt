# c_api.contract    The installed C library exports only its header's functions, and keeps the header's promises.
set(environment "")
if(PHANTOMDB_SANITIZE)  # The program must have the runtime of the library's compiler.
    string(REGEX REPLACE "clang\\+\\+([^/]*)$" "clang\\1" compiler "${CMAKE_CXX_COMPILER}")
    string(REGEX REPLACE "[gc]\\+\\+([^/]*)$" "gcc\\1" compiler "${compiler}")
    get_directory_property(link_options LINK_OPTIONS)
    list(TRANSFORM link_options REPLACE "^LINKER:" "-Wl,")
    list(JOIN link_options " " link_options)
    set(environment "CC=${compiler}" "CFLAGS=-fsanitize=${PHANTOMDB_SANITIZE}" "LDFLAGS=${link_options}")
endif()
add_script_suite(c_api.contract default run.py NEEDS phantomdb_c ENVIRONMENT ${environment})
