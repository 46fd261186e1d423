# A folder tests/<layer> with .cpp files becomes the Catch2 program test_<layer>. Each of its files is the test <layer>.<file>.
# Test cases with the tag [long] run only with PHANTOMDB_LONG_TESTS.

# These folders have other programs.
set(other_folders "support|compile_fail|two_units|headers|install_consume|style")
if(NOT PHANTOMDB_SQL)
    string(APPEND other_folders "|sql.*|server|client|fuzz|cluster|compare|phantomd|phantomsql|subscriptions")
endif()
# These need no SQL library.
set(engine_folders "base|codec|database|env|mvcc|query|raft|schema|sim|storage|value")
# These start phantomd or phantomsql.
set(server_folders "chinook|client|cluster|compare|phantomd|phantomsql|sql|sql_connection")
# These spend more time in their own code than the compiler needs to optimize it.
set(optimized_folders "cluster|exec_regex|mvcc|raft|sim|sql|storage|subscriptions|torture")
# These are in the quick tier. All other folders are in the default tier.
set(quick_folders "base|codec|database|env|exec.*|plan|query|schema|server|sim|sql_.*|support_self|value")

find_package(Catch2 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET libpq)
include(joined_tests)

configure_file(support/paths.cpp.in paths.cpp @ONLY)
add_library(test_paths STATIC "${CMAKE_CURRENT_BINARY_DIR}/paths.cpp")
target_include_directories(test_paths PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")

add_library(test_support STATIC support/main.cpp)
target_include_directories(test_support PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(test_support PUBLIC test_paths phantomdb Catch2::Catch2 PRIVATE phantomdb_strict)
set_target_properties(test_support PROPERTIES PHANTOMDB_LEVEL O1)

# Lets allocations fail in the programs that link it.
add_library(failing_new INTERFACE)
target_sources(failing_new INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}/support/failing_new.cpp")
target_link_options(failing_new INTERFACE LINKER:--wrap=malloc,--wrap=aligned_alloc)

# Preloaded into servers, a disk that does not answer for a while.
add_library(stalling_disk MODULE support/stalling_disk/stalling_disk.cpp)
target_link_libraries(stalling_disk PRIVATE phantomdb_strict ${CMAKE_DL_LIBS})
set_target_properties(stalling_disk PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

# Preloaded into servers, a wrong clock and broken links.
add_library(faulty_host MODULE support/faulty_host/faulty_host.cpp)
target_link_libraries(faulty_host PRIVATE phantomdb_strict ${CMAKE_DL_LIBS})
set_target_properties(faulty_host PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

# Generates statements and compares what two servers answer: for test_compare, and for the program in compare/program.
join_subfolders(compare comparison_sources)
add_library(statement_comparison STATIC ${comparison_sources})
target_compile_features(statement_comparison PUBLIC cxx_std_20)
target_include_directories(statement_comparison PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}" PRIVATE "${PROJECT_SOURCE_DIR}/include")
target_link_libraries(statement_comparison PUBLIC test_paths PkgConfig::libpq Threads::Threads PRIVATE phantomdb_strict)
set_target_properties(statement_comparison PROPERTIES PHANTOMDB_JOINS_FILES ON)

# Makes up what clients send and looks for what ends a server: for test_fuzz, and for the program in fuzz/program.
if(PHANTOMDB_SQL)
    file(GLOB fuzzing_sources CONFIGURE_DEPENDS fuzz/sessions/*.cpp)
    add_library(session_fuzzing STATIC ${fuzzing_sources})
    target_include_directories(session_fuzzing PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
    target_link_libraries(session_fuzzing PUBLIC test_paths phantomdb_sql PRIVATE phantomdb_strict)
endif()

# Registers the test cases of `file` that match `tags` as one test. The other arguments are those of add_suite.
function(add_catch_suite name tier folder file tags)
    set(needs test_${folder})
    if(TARGET phantomd AND folder MATCHES "^(${server_folders})$")
        list(APPEND needs phantomd phantomsql stalling_disk)
    endif()
    if(NOT PHANTOMDB_LONG_TESTS)
        string(APPEND tags "~[long]")
    endif()
    add_suite(${name} ${tier} ${ARGN} NEEDS ${needs}
              COMMAND $<TARGET_FILE:test_${folder}> --min-duration 1 --filenames-as-tags "[#${file}]${tags}")
endfunction()

file(GLOB folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *)
foreach(folder IN LISTS folders)
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
    if(NOT sources OR folder MATCHES "^(${other_folders})$")
        continue()
    endif()
    set(program test_${folder})
    set(units ${sources})
    if(PHANTOMDB_BUILD_ONCE)
        join_tests(${folder} "${sources}" units)
    endif()
    add_executable(${program} ${units})
    target_link_libraries(${program} PRIVATE test_support phantomdb_strict PkgConfig::libpq)
    if(NOT folder MATCHES "^(${engine_folders})$")
        target_link_libraries(${program} PRIVATE $<TARGET_NAME_IF_EXISTS:phantomdb_sql>)
    endif()
    if(folder MATCHES "^(${optimized_folders})$")
        set_target_properties(${program} PROPERTIES PHANTOMDB_LEVEL O1)
    endif()
    if(folder STREQUAL "torture")
        target_link_libraries(${program} PRIVATE failing_new phantomdb_crypto)
    endif()
    if(folder STREQUAL "testing")
        target_link_libraries(${program} PRIVATE phantomdb_testing)
    endif()
    if(folder MATCHES "^(client|database)$" AND TARGET phantomdb_client)
        target_link_libraries(${program} PRIVATE phantomdb_client)
    endif()
    if(folder STREQUAL "database")
        target_link_libraries(${program} PRIVATE phantomdb_search)
    endif()
    if(folder STREQUAL "compare")
        target_link_libraries(${program} PRIVATE statement_comparison)
    endif()
    if(folder STREQUAL "fuzz")
        target_sources(${program} PRIVATE "${PROJECT_SOURCE_DIR}/tools/phantomd/counted_memory.cpp")
        target_link_libraries(${program} PRIVATE session_fuzzing)
    endif()

    if(folder STREQUAL "sql")  # The scripts mostly wait for locks and servers, so they start early, in several parts.
        foreach(part 1 2 3 4)
            set(options ENVIRONMENT PHANTOMDB_SCRIPTS_PART=${part}/4 TIMEOUT 1800)
            add_catch_suite(sql.scripts.${part} quick sql scripts "[one_server]" COST 150 ${options})
            add_catch_suite(sql.scripts_with_other_settings.${part} default sql scripts "[other_settings]" COST 500 ${options})
        endforeach()
        add_catch_suite(sql.scripts_on_clusters default sql scripts "~[one_server]~[other_settings]" COST 300 TIMEOUT 1800)
        list(FILTER sources EXCLUDE REGEX "/scripts.cpp$")
    endif()
    set(tier default)
    if(folder MATCHES "^(${quick_folders})$")
        set(tier quick)
    endif()
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM file)
        add_catch_suite(${folder}.${file} ${tier} ${folder} ${file} "")
    endforeach()
endforeach()
