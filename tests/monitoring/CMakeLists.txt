# monitoring.views   what docs/operations/monitoring.md promises, asked of servers through psycopg. Skipped where that cannot be installed.
add_test(NAME monitoring.views COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(monitoring.views PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
