# These tests cover what the scripts of tests/sql cannot say about the built-in names and types.
foreach(part IN ITEMS names origins transaction_status xml_input)
    add_test(NAME built_ins.${part} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${part}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(built_ins.${part} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
        ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
endforeach()
