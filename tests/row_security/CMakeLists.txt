# The scripts tests/sql/row_security*.sql compare policies with PostgreSQL's. This test covers what they cannot.
add_test(NAME row_security.hidden_rows COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/hidden_rows.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(row_security.hidden_rows PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
