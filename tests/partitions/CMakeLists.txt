# The scripts tests/sql/partition*.sql compare partitioned tables with PostgreSQL's. This test covers what they cannot.
add_test(NAME partitions.like_one_table COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/like_one_table.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(partitions.like_one_table PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
