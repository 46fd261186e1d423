# The simulation of Raft groups. docs/internals/testing.md has its long commands.

# Most of the compile time goes into the headers that all files share, so they are one unit.
file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/tests" *.cpp)
list(JOIN sources ">\n#include <" includes)
file(CONFIGURE OUTPUT joined.cpp CONTENT "#include <${includes}>\n")
add_executable(simulate_groups "${CMAKE_CURRENT_BINARY_DIR}/joined.cpp")
target_include_directories(simulate_groups PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(simulate_groups PRIVATE phantomdb_sql phantomdb_strict CLI11::CLI11)
# Clang reports that std::stable_sort of libstdc++ 12 calls a deprecated function.
target_compile_options(simulate_groups PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
set_target_properties(simulate_groups PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}" PHANTOMDB_LEVEL O1
                                                 PHANTOMDB_JOINS_FILES ON)

set(seeds 500)
if(PHANTOMDB_LONG_TESTS)
    set(seeds 20000)
endif()
add_suite(cluster.groups_simulation default NEEDS simulate_groups TIMEOUT 1800 COMMAND $<TARGET_FILE:simulate_groups> --seeds ${seeds})
math(EXPR seeds "${seeds} / 4")
add_suite(cluster.rebuild_simulation default NEEDS simulate_groups TIMEOUT 1800 COMMAND $<TARGET_FILE:simulate_groups> --rebuilds --seeds ${seeds})
add_script_suite(cluster.groups_omissions_apply quick find_omissions.py ARGUMENTS --check NEEDS)
add_script_suite(cluster.groups_omissions long find_omissions.py NEEDS simulate_groups LOCK build TIMEOUT 3600)
