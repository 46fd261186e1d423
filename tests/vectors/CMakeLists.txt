# These tests run vectors and models on real servers. The docstring of each file says what it covers.
foreach(part IN ITEMS values indexes clients models minilm)
    add_test(NAME vectors.${part} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${part}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(vectors.${part} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77
        ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
endforeach()
set_tests_properties(vectors.minilm PROPERTIES FIXTURES_REQUIRED programs)
