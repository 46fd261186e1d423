# client.typed_api, client.guides, client.scenarios    See run.py.
add_executable(client_runner program/runner.cpp)
target_link_libraries(client_runner PRIVATE phantomdb_client Boost::json phantomdb_strict)  # It has neither the parser nor ICU.
target_compile_options(client_runner PRIVATE -O0)

set(needs_of_typed_api test_database test_client)
set(needs_of_guides docs_typed-queries docs_typed-services docs_checked-sql docs_async)
set(needs_of_scenarios client_runner)
foreach(name typed_api guides scenarios)
    add_script_suite(client.${name} default run.py ARGUMENTS "${PROJECT_BINARY_DIR}" ${name} NEEDS phantomd ${needs_of_${name}} TIMEOUT 900)
endforeach()
