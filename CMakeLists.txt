cmake_minimum_required(VERSION 3.25)

# The version has one home: base/config.hpp.
file(STRINGS include/phantomdb/base/config.hpp version_line REGEX "version_text = ")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${version_line}")
if(CMAKE_SOURCE_DIR STREQUAL CMAKE_CURRENT_SOURCE_DIR OR CMAKE_PROJECT_VERSION)
    set(version_argument VERSION ${version})
else()  # A parent without a version would get this one as its own, in CMAKE_PROJECT_VERSION.
    set(version_argument "")
endif()
project(phantomdb ${version_argument} LANGUAGES CXX DESCRIPTION "A database that is one template core")
set(PROJECT_VERSION ${version})

# In another project, AUTO defines the targets whose libraries are there; only those that it links are built (docs/start/install/cmake.md).
if(PROJECT_IS_TOP_LEVEL)
    set(usually ON)
else()
    set(usually AUTO)
endif()
set(PHANTOMDB_CLIENT AUTO CACHE STRING "Build the client: ON, OFF, or AUTO for Linux with OpenSSL unless PHANTOMDB_SQL is OFF")
set(PHANTOMDB_SEARCH AUTO CACHE STRING "Define phantomdb::search: ON, OFF, or AUTO for wherever libstemmer is found")
foreach(part SQL TOOLS)
    if(NOT DEFINED PHANTOMDB_${part})
        set(PHANTOMDB_${part} ${usually} CACHE STRING "Build the ${part} part: ON, OFF, or AUTO for wherever its libraries are found")
    endif()
endforeach()
option(PHANTOMDB_INSTALL "Add rules for cmake --install" ${PROJECT_IS_TOP_LEVEL})
option(PHANTOMDB_TESTS "Build the tests and what they need" ${PROJECT_IS_TOP_LEVEL})
option(PHANTOMDB_TESTING_LIBRARY "Define phantomdb::testing, on Linux" ON)
option(PHANTOMDB_EXAMPLES "Build the examples" ${PHANTOMDB_TESTS})
option(PHANTOMDB_LONG_TESTS "Run the long form of the tests that have one" OFF)
option(PHANTOMDB_BENCHMARKS "Build the benchmarks" OFF)
option(PHANTOMDB_BUILD_ONCE "Join the files of the shell and of the tests into a few units: sooner done, but an edit rebuilds more" OFF)
set(PHANTOMDB_JOINED_UNITS 1 CACHE STRING "Compile so many units of the SQL library as one: faster, but it needs several gigabytes")
set(PHANTOMDB_SANITIZE "" CACHE STRING "Sanitizers to build with, for instance address,undefined or thread")

list(PREPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/cmake")
if(PHANTOMDB_INSTALL)
    include(GNUInstallDirs)
endif()
include(toolchain)
include(parts)
set(generated_folder "${PROJECT_BINARY_DIR}/generated")
include(units)

# The embedding API: headers, and the engine behind them (docs/internals/typed-api.md) compiled once.
add_library(phantomdb INTERFACE)
add_library(phantomdb::phantomdb ALIAS phantomdb)
target_compile_features(phantomdb INTERFACE cxx_std_20)
target_include_directories(phantomdb INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
                                               "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
target_link_libraries(phantomdb INTERFACE Boost::headers range-v3::range-v3 Threads::Threads
                      $<BUILD_INTERFACE:phantomdb_engine> $<INSTALL_INTERFACE:phantomdb::engine>)

# Most of the time that a typed program takes to compile goes into these headers: targets that link phantomdb::phantomdb read them once.
# CMAKE_DISABLE_PRECOMPILE_HEADERS or the property DISABLE_PRECOMPILE_HEADERS of a target does without.
target_precompile_headers(phantomdb INTERFACE "$<$<COMPILE_LANGUAGE:CXX>:<phantomdb/precompiled.hpp$<ANGLE-R>>")
# Doubtful queries get a deprecation warning, which must not stop a build. A pragma says so, but g++ forgets it in a precompiled header.
set(precompiled_by_gcc "$<AND:$<COMPILE_LANG_AND_ID:CXX,GNU>,$<NOT:$<BOOL:$<TARGET_PROPERTY:DISABLE_PRECOMPILE_HEADERS>>>>")
target_compile_options(phantomdb INTERFACE "$<${precompiled_by_gcc}:-Wno-error=deprecated-declarations>")
if(PROJECT_IS_TOP_LEVEL)
    set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)  # many programs here, of one file each
endif()

# What the engine is made with is PUBLIC: the SQL library, the tests and programs that include more than phantomdb.hpp
# compile parts of it themselves, and all must agree.
add_library(phantomdb_engine STATIC ${engine_sources})
set_target_properties(phantomdb_engine PROPERTIES EXPORT_NAME engine POSITION_INDEPENDENT_CODE ON)
target_compile_features(phantomdb_engine PUBLIC cxx_std_20)
target_include_directories(phantomdb_engine PRIVATE include)
target_link_libraries(phantomdb_engine PUBLIC Boost::headers Threads::Threads PkgConfig::phantomdb_lz4 PkgConfig::phantomdb_zstd
                                       PRIVATE $<BUILD_INTERFACE:phantomdb_strict>)
target_compile_definitions(phantomdb_engine PUBLIC PHANTOMDB_HAS_LZ4 PHANTOMDB_HAS_ZSTD)
if(APPLE)
    target_link_libraries(phantomdb_engine PUBLIC iconv)
endif()

# Programs' own transactions on simulated nodes (docs/guides/testing.md). Clients are fibers, which are written for Linux.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND (PHANTOMDB_TESTING_LIBRARY OR PHANTOMDB_TESTS))
    add_library(phantomdb_testing STATIC ${testing_sources})
    add_library(phantomdb::testing ALIAS phantomdb_testing)
    set_target_properties(phantomdb_testing PROPERTIES EXPORT_NAME testing POSITION_INDEPENDENT_CODE ON DISABLE_PRECOMPILE_HEADERS ON)
    target_link_libraries(phantomdb_testing PUBLIC phantomdb PRIVATE $<BUILD_INTERFACE:phantomdb_strict>)
endif()

# Typed text search (docs/guides/typed-search.md). The engine has its code, and only the stemmers are another library.
if(PHANTOMDB_SEARCH)
    add_library(phantomdb_search INTERFACE)
    add_library(phantomdb::search ALIAS phantomdb_search)
    set_target_properties(phantomdb_search PROPERTIES EXPORT_NAME search)
    target_link_libraries(phantomdb_search INTERFACE phantomdb Stemmer::Stemmer)
endif()

# The client of servers and clusters (docs/guides/client.md). Its definition gives the queries of each file their remote form.
if(PHANTOMDB_CLIENT)
    add_library(phantomdb_client STATIC ${client_sources})
    add_library(phantomdb::client ALIAS phantomdb_client)
    set_target_properties(phantomdb_client PROPERTIES EXPORT_NAME client POSITION_INDEPENDENT_CODE ON DISABLE_PRECOMPILE_HEADERS ON
                                                      PHANTOMDB_JOINS_FILES ON)
    target_compile_definitions(phantomdb_client INTERFACE PHANTOMDB_HAS_CLIENT)
    target_link_libraries(phantomdb_client PUBLIC phantomdb PRIVATE OpenSSL::SSL OpenSSL::Crypto $<BUILD_INTERFACE:phantomdb_strict>)
endif()

# SQL and the server: the templates that only they need are instantiated here.
if(PHANTOMDB_SQL)
    add_library(phantomdb_sql STATIC ${sql_sources})
    add_library(phantomdb::sql ALIAS phantomdb_sql)
    set_target_properties(phantomdb_sql PROPERTIES EXPORT_NAME sql POSITION_INDEPENDENT_CODE ON DISABLE_PRECOMPILE_HEADERS ON)
    target_link_libraries(phantomdb_sql PUBLIC phantomdb ${sql_dependencies} ${CMAKE_DL_LIBS} PRIVATE $<BUILD_INTERFACE:phantomdb_strict>)
    include(embed_console)
    target_include_directories(phantomdb_sql PRIVATE "${generated_folder}")
    set_target_properties(phantomdb_sql PROPERTIES PHANTOMDB_JOINS_FILES ON)
    if(PHANTOMDB_JOINED_UNITS GREATER 1)
        set_target_properties(phantomdb_sql PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${PHANTOMDB_JOINED_UNITS})
    endif()
endif()

# A tool is a folder in tools/ with its main and whatever belongs to it alone.
function(phantomdb_add_tool name)
    file(GLOB sources CONFIGURE_DEPENDS tools/${name}/*.cpp)
    if(NOT sources OR NOT TARGET phantomdb_sql)
        return()
    endif()
    add_executable(${name} ${sources})
    target_link_libraries(${name} PRIVATE phantomdb_sql phantomdb_strict ${ARGN})
endfunction()
if(PHANTOMDB_TOOLS)
    phantomdb_add_tool(phantomd CLI11::CLI11 PkgConfig::phantomdb_libpq)
    phantomdb_add_tool(phantomsql CLI11::CLI11 PkgConfig::phantomdb_libpq PkgConfig::phantomdb_xlsxwriter)
    file(GLOB shell_sources RELATIVE "${PROJECT_SOURCE_DIR}" tools/phantomsql/*.cpp)
    if(TARGET PkgConfig::phantomdb_libedit)
        target_link_libraries(phantomsql PRIVATE PkgConfig::phantomdb_libedit)
    else()
        list(TRANSFORM shell_sources REPLACE line_editor without_libedit/line_editor)
    endif()
    set_target_properties(phantomsql PROPERTIES SOURCES "${shell_sources}")
    if(PHANTOMDB_BUILD_ONCE)  # CMake's own unity build would write absolute paths, which ccache cannot share between clones.
        set(units tools/phantomsql/platform.cpp)  # The macros of its system headers must not reach other files.
        list(REMOVE_ITEM shell_sources ${units})
        foreach(initials a-c d-h i-q r-z)
            list(TRANSFORM shell_sources REPLACE "^tools/" "" OUTPUT_VARIABLE sources)
            list(FILTER sources INCLUDE REGEX "^phantomsql/[${initials}]")
            list(JOIN sources ">\n#include <" includes)
            file(CONFIGURE OUTPUT "${generated_folder}/phantomsql/${initials}.cpp" CONTENT "#include <${includes}>\n")
            list(APPEND units "${generated_folder}/phantomsql/${initials}.cpp")
        endforeach()
        set_target_properties(phantomsql PROPERTIES SOURCES "${units}" PHANTOMDB_JOINS_FILES ON)
        target_include_directories(phantomsql PRIVATE tools)
    endif()
endif()

if(PHANTOMDB_TOOLS AND CMAKE_SYSTEM_NAME STREQUAL "Linux")
    include(c_api)
endif()
if(WIN32)
    include(cmake/windows/targets.cmake)
endif()

if(PHANTOMDB_INSTALL)
    include(install)
    if(PROJECT_IS_TOP_LEVEL)
        include(packages)
    endif()
elseif(NOT PROJECT_IS_TOP_LEVEL)  # The parent builds what it links or names, and nothing else.
    get_directory_property(targets BUILDSYSTEM_TARGETS)
    set_target_properties(${targets} PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

if(PHANTOMDB_TESTS)
    enable_testing()
    add_subdirectory(tests)
    add_executable(raft_script tests/raft/program/main.cpp)  # runs scripts of the Raft core; not installed
    target_compile_features(raft_script PRIVATE cxx_std_20)
    target_include_directories(raft_script PRIVATE include tests)  # the core is headers alone and needs no engine
    target_link_libraries(raft_script PRIVATE phantomdb_strict)
    if(PHANTOMDB_SQL)  # the simulated groups of the tests, for as many seeds as one likes; not installed
        add_executable(simulate tests/cluster/program/main.cpp)
        target_compile_features(simulate PRIVATE cxx_std_20)
        target_include_directories(simulate PRIVATE include tests)
        target_link_libraries(simulate PRIVATE phantomdb_sql phantomdb_strict CLI11::CLI11)
    endif()
    if(TARGET phantomd)  # tortures what the tests torture, for as long as one likes; not installed
        file(GLOB torture_sources CONFIGURE_DEPENDS tests/torture/program/*.cpp)
        add_executable(torture ${torture_sources})
        target_link_libraries(torture PRIVATE failing_new test_paths phantomdb phantomdb_strict CLI11::CLI11 PkgConfig::phantomdb_libpq
                              OpenSSL::Crypto)
        target_include_directories(torture PRIVATE tests)
        add_dependencies(torture phantomd)
        add_executable(compare tests/compare/program/main.cpp)  # the statements of the tests beside PostgreSQL, as many as one likes; not installed
        target_link_libraries(compare PRIVATE statement_comparison phantomdb_strict CLI11::CLI11)
        add_dependencies(compare phantomd)
        add_executable(fuzz tests/fuzz/program/main.cpp tools/phantomd/counted_memory.cpp)  # the nonsense of the tests, for as long as one likes; not installed
        target_link_libraries(fuzz PRIVATE session_fuzzing phantomdb_strict CLI11::CLI11)
        if(PHANTOMDB_BUILD_ONCE)  # No test runs these two, which compile the tests' own code again. headers.clang reads them.
            set_target_properties(simulate torture PROPERTIES EXCLUDE_FROM_ALL ON)
        endif()
    endif()
endif()
if(PHANTOMDB_EXAMPLES)
    add_subdirectory(examples)
endif()
if(PHANTOMDB_BENCHMARKS)
    find_package(benchmark REQUIRED)
    find_package(SQLite3 REQUIRED)
    find_package(PkgConfig REQUIRED)
    pkg_check_modules(lmdb REQUIRED IMPORTED_TARGET lmdb)
    pkg_check_modules(rocksdb REQUIRED IMPORTED_TARGET rocksdb)
    file(GLOB benchmark_sources CONFIGURE_DEPENDS benchmarks/*.cpp)
    add_executable(phantomdb_benchmarks ${benchmark_sources})
    target_link_libraries(phantomdb_benchmarks PRIVATE phantomdb phantomdb_strict benchmark::benchmark_main
                          SQLite::SQLite3)
    add_executable(typed_tpcc benchmarks/typed/tpcc_main.cpp)
    target_link_libraries(typed_tpcc PRIVATE phantomdb phantomdb_strict SQLite::SQLite3)
    if(PHANTOMDB_SQL)
        file(GLOB benchmark_sources CONFIGURE_DEPENDS benchmarks/typed/tpch_*.cpp)
        add_executable(typed_tpch ${benchmark_sources})
        target_link_libraries(typed_tpch PRIVATE phantomdb_sql phantomdb_strict)
        add_executable(typed_tpch_columnar ${benchmark_sources})
        target_link_libraries(typed_tpch_columnar PRIVATE phantomdb_sql phantomdb_strict)
        target_compile_definitions(typed_tpch_columnar PRIVATE TPCH_COLUMNAR)
    endif()
    pkg_check_modules(libpq REQUIRED IMPORTED_TARGET libpq)
    if(PHANTOMDB_CLIENT)
        add_executable(typed_remote benchmarks/typed/remote_main.cpp)
        target_link_libraries(typed_remote PRIVATE phantomdb_client phantomdb_strict PkgConfig::libpq)
    endif()
    add_executable(transfers benchmarks/cluster/transfers.cpp)
    target_link_libraries(transfers PRIVATE phantomdb_strict PkgConfig::libpq Threads::Threads)
    file(GLOB benchmark_sources CONFIGURE_DEPENDS benchmarks/storage/*.cpp)
    add_executable(phantomdb_storage_benchmarks ${benchmark_sources})
    target_link_libraries(phantomdb_storage_benchmarks PRIVATE phantomdb phantomdb_strict benchmark::benchmark_main
                          SQLite::SQLite3 PkgConfig::lmdb PkgConfig::rocksdb)
endif()
