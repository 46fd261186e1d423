# The script tests/sql/large_objects.sql compares large objects with PostgreSQL's. This test covers what it cannot.
add_test(NAME large_objects.clients COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/clients.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(large_objects.clients PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
