# These tests run indexes and text search on real servers. The docstring of each file says what it covers.
foreach(part IN ITEMS btree_plans exclusion function_indexes older_names packing random_predicates ranking text_dictionaries text_parser)
    add_test(NAME search.${part} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${part}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(search.${part} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77
        ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
endforeach()
