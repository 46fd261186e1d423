# Every test is registered with add_suite (cmake/suites.cmake), which names its tier and the targets that it needs.
# catch_programs.cmake has the C++ tests of each layer. The folders below have the other suites.

set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
include(precompiled)
include(catch_programs.cmake)
include(long_programs.cmake)

# `cmake --install` needs all of these.
set(installed_targets phantomdb_engine phantomdb_testing phantomdb_client phantomdb_crypto phantomdb_sql phantomdb_c phantomd phantomsql)
foreach(target IN LISTS installed_targets)
    if(NOT TARGET ${target})
        list(REMOVE_ITEM installed_targets ${target})
    endif()
endforeach()

file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include"
     "${PROJECT_SOURCE_DIR}/include/phantomdb/*.hpp")
if(NOT PHANTOMDB_SQL)
    list(FILTER headers EXCLUDE REGEX "phantomdb/(sql/|server/|codec/digest)")
endif()
if(NOT PHANTOMDB_CLIENT)
    list(FILTER headers EXCLUDE REGEX "phantomdb/(client|database/remote_query)")
endif()

set(folders headers two_units compilers compile_fail install_consume promises docs platforms style cluster/protocol_model)
if(TARGET phantomdb_sql)
    list(APPEND folders cluster/groups_simulation generated_queries)
endif()
if(TARGET phantomd)
    list(APPEND folders analytics applications built_ins client columnar console documents drivers dumps exported_facts file_functions
         large_data large_objects monitoring packaging parquet partitions phantomsql recovery replication row_security search security
         vectors)
    add_subdirectory(../sdk sdk)
endif()
if(TARGET phantomdb_c)
    list(APPEND folders c_api python)
endif()
foreach(folder IN LISTS folders)
    add_subdirectory(${folder})
endforeach()
