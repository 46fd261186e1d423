# The programs in tests/<layer>/program run the tests of their layer for as long as one likes. They are not installed.
# The long tier runs each of them for some minutes.

function(add_long_program name folder)
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/program/*.cpp)
    add_executable(${name} EXCLUDE_FROM_ALL ${sources})
    target_compile_features(${name} PRIVATE cxx_std_20)
    target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/include" "${CMAKE_CURRENT_SOURCE_DIR}")
    target_link_libraries(${name} PRIVATE phantomdb_strict ${ARGN})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}" PHANTOMDB_LEVEL O1)
endfunction()

function(add_long_run name program)
    add_suite(${name} long NEEDS ${program} TIMEOUT 3600 COMMAND $<TARGET_FILE:${program}> --quiet ${ARGN})
endfunction()

add_long_program(raft_script raft)  # The Raft core is headers alone, and needs no engine.
if(NOT TARGET phantomd)
    return()
endif()

add_long_program(simulate cluster phantomdb_sql CLI11::CLI11)
add_long_run(simulate.databases simulate)
add_long_run(simulate.balance simulate --balance)

add_long_program(torture torture failing_new test_paths phantomdb phantomdb_crypto CLI11::CLI11 PkgConfig::phantomdb_libpq)
add_dependencies(torture phantomd stalling_disk)
add_long_run(torture.long_storage torture --minutes 10)
add_long_run(torture.long_kills torture --kill 100)
add_long_run(torture.long_cluster torture --cluster 5 --nodes 5)
add_long_run(torture.long_groups torture --cluster 5 --groups 3)

add_long_program(compare compare statement_comparison CLI11::CLI11)
add_dependencies(compare phantomd)
add_long_run(compare.long_statements compare --statements 50000)
add_long_run(compare.long_groups compare --statements 10000 --groups 3)

add_long_program(fuzz fuzz session_fuzzing CLI11::CLI11)
target_sources(fuzz PRIVATE "${PROJECT_SOURCE_DIR}/tools/phantomd/counted_memory.cpp")
add_long_run(fuzz.long_sessions fuzz --minutes 10)
