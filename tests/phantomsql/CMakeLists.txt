# phantomsql.imports, .import_forms, .import_fast_paths, .scripts, .terminal, .administration, .inside, .several_files, .outputs, .dumps, .connections
#     The program as people use it. The *.cpp here are found by ../CMakeLists.txt.
foreach(subject imports import_forms import_fast_paths scripts terminal administration inside several_files outputs dumps connections)
    add_test(NAME phantomsql.${subject} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(phantomsql.${subject} PROPERTIES TIMEOUT 600)
endforeach()

# phantomsql.structs    The header of --structs is compiled and linked with the engine, and then opens its database.
add_test(NAME phantomsql.structs COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/structs.py" "${PROJECT_BINARY_DIR}")
set(flags "${CMAKE_CXX_FLAGS}")
if(PHANTOMDB_SANITIZE)
    string(APPEND flags " -fsanitize=${PHANTOMDB_SANITIZE}")
endif()
set_tests_properties(phantomsql.structs PROPERTIES TIMEOUT 900 ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER};CXXFLAGS=${flags}")

# phantomsql.summaries             \summarize, and the hints for the commands of other shells.
# phantomsql.exports, .colors      Other programs read the shell's files and screens. The tests install them from oracles.txt.
foreach(subject summaries exports colors)
    add_test(NAME phantomsql.${subject} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(phantomsql.${subject} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()

# phantomsql.archives, .workbooks, .sqlite_files, .parquet_files, .damaged_files    Imports of formats other than text.
foreach(subject archives workbooks sqlite_files parquet_files damaged_files)
    add_test(NAME phantomsql.${subject} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(phantomsql.${subject} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
