add_test(NAME file_functions.queries COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/queries.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(file_functions.queries PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
