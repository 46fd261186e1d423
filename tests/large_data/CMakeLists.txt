# These tests use small limits. `tools/bench large` uses gigabytes of data.
foreach(name operators transactions index_builds large_values new_tables)
    add_test(NAME large_data.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${name}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(large_data.${name} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77
        ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
endforeach()
