# documents.server   collections through psql: scripts, MongoDB's recorded results, indexes beside scans, competing clients, a dump. Skipped without PostgreSQL 15's programs.
add_test(NAME documents.server COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(documents.server PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
