# The simulation of Raft groups. docs/internals/testing.md has its long commands.

file(GLOB simulation_sources CONFIGURE_DEPENDS *.cpp)
add_executable(simulate_groups ${simulation_sources})
target_include_directories(simulate_groups PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(simulate_groups PRIVATE phantomdb_sql phantomdb_strict CLI11::CLI11)
# Most of the compile time goes into the headers that all files share.
set_target_properties(simulate_groups PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}" UNITY_BUILD ON
                      UNITY_BUILD_BATCH_SIZE 0)

add_test(NAME cluster.groups_simulation COMMAND simulate_groups --seeds 500)
set_tests_properties(cluster.groups_simulation PROPERTIES FIXTURES_REQUIRED programs TIMEOUT 1800)
add_test(NAME cluster.groups_omissions_apply
         COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/find_omissions.py" --check)
