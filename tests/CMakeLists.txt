# A folder tests/<layer> becomes the program test_<layer>; each of its files is one test for ctest.
# tests/<layer>/program has the command for long runs of that layer's tests, if it has one.
# Next to the layers: headers (each compiles alone), two_units, compile_fail, install_consume, docs, drivers and the checks of style.

set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
find_package(Catch2 REQUIRED)
include(joined_tests)

add_library(test_support STATIC support/main.cpp)
target_include_directories(test_support PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(test_support PUBLIC phantomdb Catch2::Catch2 PRIVATE phantomdb_strict)
target_compile_definitions(test_support PUBLIC PHANTOMDB_SOURCE_FOLDER="${PROJECT_SOURCE_DIR}"
                                               PHANTOMDB_BINARY_FOLDER="${PROJECT_BINARY_DIR}")
find_package(PkgConfig REQUIRED)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET libpq)

# Where all is built once, tests share Catch2 and the standard library precompiled. Elsewhere that would keep ccache from them.
if(PHANTOMDB_BUILD_ONCE)
    file(CONFIGURE OUTPUT prelude.cpp CONTENT "")
    add_library(test_prelude OBJECT "${CMAKE_CURRENT_BINARY_DIR}/prelude.cpp")
    set_target_properties(test_prelude PROPERTIES DISABLE_PRECOMPILE_HEADERS OFF)
    target_link_libraries(test_prelude PRIVATE Catch2::Catch2 phantomdb_strict)
    target_precompile_headers(test_prelude PRIVATE support/catch.hpp <algorithm> <charconv> <condition_variable> <deque> <filesystem>
                              <fstream> <future> <iostream> <list> <map> <random> <ranges> <set> <shared_mutex> <span> <sstream>
                              <thread> <unordered_map> <unordered_set> <variant>)
endif()
function(use_prelude target)
    if(TARGET test_prelude)
        set_target_properties(${target} PROPERTIES DISABLE_PRECOMPILE_HEADERS OFF)
        target_precompile_headers(${target} REUSE_FROM test_prelude)
    endif()
endfunction()

# Lets allocations fail in the programs that link it.
add_library(failing_new INTERFACE)
target_sources(failing_new INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}/support/failing_new.cpp")
target_link_options(failing_new INTERFACE LINKER:--wrap=malloc,--wrap=aligned_alloc)

# Preloaded into servers, a disk that does not answer for a while.
add_library(stalling_disk MODULE support/stalling_disk/stalling_disk.cpp)
target_link_libraries(stalling_disk PRIVATE phantomdb_strict ${CMAKE_DL_LIBS})
set_target_properties(stalling_disk PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

# Generates statements and compares what two servers answer: for test_compare, and for the program in compare/program.
file(GLOB comparison_sources CONFIGURE_DEPENDS compare/*/*.cpp)
list(FILTER comparison_sources EXCLUDE REGEX "/program/[^/]+$")
add_library(statement_comparison STATIC ${comparison_sources})
target_compile_features(statement_comparison PUBLIC cxx_std_20)
target_include_directories(statement_comparison PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}" PRIVATE "${PROJECT_SOURCE_DIR}/include")
target_compile_definitions(statement_comparison PUBLIC PHANTOMDB_BINARY_FOLDER="${PROJECT_BINARY_DIR}")
target_link_libraries(statement_comparison PUBLIC PkgConfig::libpq Threads::Threads PRIVATE phantomdb_strict)
use_prelude(statement_comparison)

# Makes up what clients send and looks for what ends a server: for test_fuzz, and for the program in fuzz/program.
if(PHANTOMDB_SQL)
    file(GLOB fuzzing_sources CONFIGURE_DEPENDS fuzz/*/*.cpp)
    list(FILTER fuzzing_sources EXCLUDE REGEX "/program/[^/]+$")
    add_library(session_fuzzing STATIC ${fuzzing_sources})
    target_include_directories(session_fuzzing PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
    target_compile_definitions(session_fuzzing PRIVATE PHANTOMDB_SOURCE_FOLDER="${PROJECT_SOURCE_DIR}"
                                                       PHANTOMDB_BINARY_FOLDER="${PROJECT_BINARY_DIR}")
    target_link_libraries(session_fuzzing PUBLIC phantomdb_sql PRIVATE phantomdb_strict)
endif()

set(other_folders "^(support|compile_fail|two_units|headers|install_consume|style)$")
if(NOT PHANTOMDB_SQL)
    set(other_folders "${other_folders}|^(sql|server|fuzz|cluster|compare|phantomd|phantomsql|subscriptions)")
endif()
file(GLOB folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *)
foreach(folder IN LISTS folders)
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
    if(NOT sources OR folder MATCHES "${other_folders}")
        continue()
    endif()
    set(program test_${folder})
    set(units ${sources})
    if(PHANTOMDB_BUILD_ONCE)
        join_tests(${folder} "${sources}" units)
    endif()
    add_executable(${program} ${units})
    target_link_libraries(${program} PRIVATE test_support phantomdb_strict $<TARGET_NAME_IF_EXISTS:phantomdb_sql>
                          PkgConfig::libpq)
    use_prelude(${program})
    if(TARGET test_prelude AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU"
       AND folder MATCHES "^(database|chinook|phantomd|phantomsql|sql_|server|mvcc|codec|documents|subscriptions)")
        target_compile_options(${program} PRIVATE -Og -Wno-maybe-uninitialized)  # these compile far longer than they run
    endif()
    if(folder STREQUAL "torture")
        target_link_libraries(${program} PRIVATE failing_new)
    endif()
    if(folder STREQUAL "testing")
        target_link_libraries(${program} PRIVATE phantomdb_testing)
    endif()
    if(folder STREQUAL "compare")
        target_link_libraries(${program} PRIVATE statement_comparison)
    endif()
    if(folder STREQUAL "fuzz")
        target_sources(${program} PRIVATE "${PROJECT_SOURCE_DIR}/tools/phantomd/counted_memory.cpp")
        target_link_libraries(${program} PRIVATE session_fuzzing)
    endif()
    if(folder MATCHES "^(cluster|phantomd)$")
        add_dependencies(${program} stalling_disk)
    endif()
    foreach(tool phantomd phantomsql)  # what tests of a layer never start
        if(TARGET ${tool} AND NOT folder MATCHES "^(base|env|value|codec|sim|schema|storage|raft|mvcc|query|plan|exec|database|subscriptions|testing|torture)")
            add_dependencies(${program} ${tool})
        endif()
    endforeach()
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM file)
        add_test(NAME ${folder}.${file} COMMAND ${program} --filenames-as-tags "[#${file}]")
        set_tests_properties(${folder}.${file} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
    endforeach()
endforeach()

if(TEST sql.scripts)  # The scripts mostly wait for locks and servers, so they start early and run beside other tests.
    set_tests_properties(sql.scripts PROPERTIES COST 900 TIMEOUT 1800)
endif()
if(PHANTOMDB_LONG_TESTS AND TEST sql.scripts)
    set_tests_properties(sql.scripts PROPERTIES ENVIRONMENT PHANTOMDB_LONG_TESTS=1 TIMEOUT 3600)
endif()

# A test that is the building of a target: a failure names what does not compile, and the rest is tested all the same.
# These start first and run at the lowest priority, in the time for which other tests wait for servers, timeouts and elections.
function(add_build_test name target)
    add_test(NAME ${name} COMMAND nice -n 19 ${CMAKE_COMMAND} --build "${PROJECT_BINARY_DIR}" --target ${target} -- -k 0)
    set_tests_properties(${name} PROPERTIES RESOURCE_LOCK build COST 1000 TIMEOUT 3600
                         ENVIRONMENT GLIBC_TUNABLES=glibc.malloc.hugetlb=1)  # huge pages save clang a fifth of its time
endfunction()
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include"
     "${PROJECT_SOURCE_DIR}/include/phantomdb/*.hpp")
if(NOT PHANTOMDB_SQL)
    list(FILTER headers EXCLUDE REGEX "phantomdb/(sql|server)/")
endif()
add_subdirectory(headers)
add_subdirectory(two_units)
add_subdirectory(compile_fail)
add_subdirectory(install_consume)
add_subdirectory(promises)
if(TARGET phantomsql)
    add_test(NAME exported_facts.plans
             COMMAND ${CMAKE_COMMAND} -DPHANTOMSQL=$<TARGET_FILE:phantomsql> -DCOMPILER=${CMAKE_CXX_COMPILER}
                     -DINCLUDE=${PROJECT_SOURCE_DIR}/include -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/exported_facts
                     -P ${CMAKE_CURRENT_SOURCE_DIR}/exported_facts/check.cmake)
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_subdirectory(docs)
add_subdirectory(platforms)
if(TARGET phantomd)
    add_subdirectory(recovery)
    add_subdirectory(replication)
    add_subdirectory(analytics)
    add_subdirectory(console)
    add_subdirectory(documents)
    add_subdirectory(drivers)
    add_subdirectory(../sdk sdk)
    add_subdirectory(dumps)
    add_subdirectory(phantomsql)
    add_subdirectory(monitoring)
    add_subdirectory(packaging)
endif()
add_test(NAME style.layers COMMAND Python3::Interpreter "${PROJECT_SOURCE_DIR}/tools/check_layers")
add_test(NAME style.layers_bite COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/layers_bite.py")
add_test(NAME style.skips_counted COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/skips_counted.py")
add_test(NAME style.build_jobs COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/build_jobs.py")
if(TARGET phantomdb_sql)
    get_target_property(pg_query_headers PgQuery::PgQuery INTERFACE_INCLUDE_DIRECTORIES)
    add_test(NAME style.parse_tree_names
             COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/parse_tree_names.py" "${pg_query_headers}")
    set_tests_properties(style.parse_tree_names PROPERTIES SKIP_RETURN_CODE 77)
endif()
add_test(NAME style.python COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/python/check.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(style.python PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME style.cpp COMMAND nice -n 19 ${Python3_EXECUTABLE} "${CMAKE_CURRENT_SOURCE_DIR}/style/cpp/check.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(style.cpp PROPERTIES SKIP_RETURN_CODE 77 RESOURCE_LOCK build COST 800 TIMEOUT 3600)
add_test(NAME style.cpp_findings COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/style/cpp/findings.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(style.cpp_findings PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME style.format COMMAND Python3::Interpreter "${PROJECT_SOURCE_DIR}/tools/check_format")
set_tests_properties(style.format PROPERTIES SKIP_RETURN_CODE 77)
