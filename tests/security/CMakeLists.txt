# These tests run encryption, authentication and backups to object storage on real servers.
foreach(part IN ITEMS encryption authentication buckets)
    add_test(NAME security.${part} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${part}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(security.${part} PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77
        ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication:${PROJECT_SOURCE_DIR}/tests/packaging")
endforeach()
