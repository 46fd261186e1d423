# python.embedded    A wheel of this build's library is installed, and one suite runs on a directory, in memory and on phantomd.
if(NOT PHANTOMDB_SANITIZE)  # Python lacks the sanitizers' runtime.
    add_test(NAME python.embedded COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(python.embedded PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED programs)
endif()
