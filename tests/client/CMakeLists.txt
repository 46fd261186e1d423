# client.typed_api, client.guides, client.scenarios    See run.py.
add_executable(client_runner program/runner.cpp)
target_link_libraries(client_runner PRIVATE phantomdb_client Boost::json phantomdb_strict)  # It has neither the parser nor ICU.
target_compile_options(client_runner PRIVATE -O0)
add_dependencies(client_runner docs_typed-queries docs_typed-services docs_checked-sql docs_async)
foreach(name typed_api guides scenarios)
    add_test(NAME client.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}" ${name})
    set_tests_properties(client.${name} PROPERTIES TIMEOUT 900 FIXTURES_REQUIRED programs)
endforeach()
