# c_api.contract    The installed C library exports only its header's functions, and keeps the header's promises.
if(PHANTOMDB_SANITIZE MATCHES "thread")  # That build uses a shared runtime, which a separate project lacks.
    return()
endif()
add_test(NAME c_api.contract COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(c_api.contract PROPERTIES TIMEOUT 600 FIXTURES_REQUIRED programs)
if(PHANTOMDB_SANITIZE)  # The program must have the runtime of the library's compiler.
    string(REGEX REPLACE "clang\\+\\+([^/]*)$" "clang\\1" compiler "${CMAKE_CXX_COMPILER}")
    string(REGEX REPLACE "[gc]\\+\\+([^/]*)$" "gcc\\1" compiler "${compiler}")
    set_tests_properties(c_api.contract PROPERTIES ENVIRONMENT "CC=${compiler};CFLAGS=-fsanitize=${PHANTOMDB_SANITIZE}")
endif()
