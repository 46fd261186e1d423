# These tests use the program as people do. ../catch_programs.cmake finds the *.cpp files.
add_server_suites(default imports import_forms import_fast_paths scripts terminal administration inside several_files outputs dumps
                  connections)

# phantomsql.summaries             \summarize, and the hints for the commands of other shells.
# phantomsql.exports, .colors      Other programs read the shell's files and screens. The tests install them from oracles.txt.
add_server_suites(default summaries exports colors)

# Imports of formats other than text.
add_server_suites(default archives workbooks sqlite_files parquet_files damaged_files)

# phantomsql.structs    The header of --structs is compiled and linked with the engine, and then opens its database.
set(flags "${CMAKE_CXX_FLAGS}")
if(PHANTOMDB_SANITIZE)
    string(APPEND flags " -fsanitize=${PHANTOMDB_SANITIZE}")
endif()
add_script_suite(phantomsql.structs default structs.py COST 200 TIMEOUT 900 ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER}" "CXXFLAGS=${flags}")
