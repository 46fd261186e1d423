# query.generated    Random constant queries, with rewrites on and off, have the rows of their SQL. run.py tries other seeds.
set(PHANTOMDB_QUERY_SEED 1 CACHE STRING "The seed of the generated constant queries")
mark_as_advanced(PHANTOMDB_QUERY_SEED)
set(source "${CMAKE_CURRENT_BINARY_DIR}/queries.cpp")
add_custom_command(OUTPUT "${source}" DEPENDS generate.py VERBATIM
                   COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/generate.py" "${source}" ${PHANTOMDB_QUERY_SEED} 24)
add_executable(generated_queries "${source}")
set_target_properties(generated_queries PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(generated_queries PRIVATE phantomdb_sql)
target_include_directories(generated_queries PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_compile_options(generated_queries PRIVATE -O0 -w)  # Many of its subqueries get the warning about whole tables.
set_target_properties(generated_queries PROPERTIES PHANTOMDB_INCLUDES phantomdb/sql.hpp)
add_suite(query.generated default NEEDS generated_queries TIMEOUT 300 COMMAND $<TARGET_FILE:generated_queries>)
add_script_suite(query.generated_seeds long run.py ARGUMENTS "${PROJECT_BINARY_DIR}" 2 10 NEEDS generated_queries LOCK build TIMEOUT 3600)
