# Writes the names of all missing libraries to the file `missing` in its build folder. tools/bootstrap_without_apt reads it.
cmake_minimum_required(VERSION 3.25)
project(probe LANGUAGES CXX)

list(PREPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/..")
set(PHANTOMDB_PG_QUERY_ROOT "${PROJECT_SOURCE_DIR}/../../build/dependencies/libpg_query-15" CACHE PATH "")
include(dependencies)
set(all_missing "")
foreach(part core sql tools)
    phantomdb_find_dependencies(${part} missing)
    list(APPEND all_missing ${missing})
endforeach()
list(JOIN all_missing ", " all_missing)
file(WRITE "${PROJECT_BINARY_DIR}/missing" "${all_missing}")
