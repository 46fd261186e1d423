# headers.top_level   Each header at the top of the library compiles alone.
# headers.alone       So does every other header. What another file includes before anything else is alone there, and is not compiled
#                     once more for it (who includes what first is read when this is configured).
# headers.gcc         The library and the programs that instantiate it are free of warnings under g++ as well: all headers, the libraries
#                     and each tool; nothing is generated. A build with g++ has headers.clang instead.
# headers.one_unit    All libraries compile as one unit, so no two files have the same name in an anonymous namespace.
# headers.sanitized   g++ plans constant queries under -fsanitize=undefined as well.
# An edit makes ninja check again only what includes it.

find_package(Clang QUIET)
find_package(GCC QUIET)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(GCC_COMPILER "${CMAKE_CXX_COMPILER}")
endif()

set(flags -std=c++20 ${strict_warnings} "-I${PROJECT_SOURCE_DIR}/include")
if(TARGET phantomdb_sql)
    set(definitions "$<TARGET_PROPERTY:phantomdb_sql,COMPILE_DEFINITIONS>")
    set(definitions "$<$<BOOL:${definitions}>:-D$<JOIN:${definitions},;-D>>")
    get_target_property(pg_query_headers PgQuery::PgQuery INTERFACE_INCLUDE_DIRECTORIES)
    foreach(folder IN LISTS pg_query_headers libpq_INCLUDE_DIRS)
        list(APPEND flags -idirafter "${folder}")
    endforeach()
endif()
list(APPEND flags "-I${generated_folder}")

# Compiles `source` by the command given, and appends a file that says it went well to the list `checked`. Waits for `precompiled`.
function(check_source name source)
    set(stamp "${CMAKE_CURRENT_BINARY_DIR}/${name}.checked")
    add_custom_command(OUTPUT "${stamp}" COMMAND ${compile_launcher} ${ARGN} ${flags} "${definitions}" -c "${source}" -MD -MF "${stamp}.d"
                                                  -MT "${stamp}"
                       COMMAND ${CMAKE_COMMAND} -E touch "${stamp}" DEPENDS "${source}" ${precompiled} DEPFILE "${stamp}.d"
                       COMMENT "checking ${name}" COMMAND_EXPAND_LISTS VERBATIM)
    set(checked ${checked} "${stamp}" PARENT_SCOPE)
endfunction()

set(readers ${headers})
list(TRANSFORM readers PREPEND "${PROJECT_SOURCE_DIR}/include/")
if(TARGET phantomdb_sql)
    file(GLOB_RECURSE more CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/include/phantomdb/*.ipp" "${PROJECT_SOURCE_DIR}/tools/*.cpp")
    list(APPEND readers ${more})
endif()
set(alone_already "")
foreach(reader IN LISTS readers)
    file(STRINGS "${reader}" first REGEX "^#include" LIMIT_COUNT 1)
    if(first MATCHES "^#include <(phantomdb/[^>]+\\.hpp)>")
        list(APPEND alone_already "${CMAKE_MATCH_1}")
    endif()
endforeach()

# A header that includes one of these gets it precompiled, and so sees nothing that it would not see alone. The largest come first.
# Clang checks where it is at hand: its precompiled headers hold instantiated templates, too.
set(bases sql/session/core phantomdb sql/bind/binder instance/directory_engine exec/vector/dynamic_context mvcc/local_shard table/stored_catalog
          table/sql_transaction sql/parse/ast functions/kernel
          schema/catalog query/ir value/value env/environment base/error)
set(compiler ${CMAKE_CXX_COMPILER})
if(Clang_FOUND)
    set(compiler ${Clang_COMPILER})
endif()
foreach(header IN LISTS headers)
    file(STRINGS "${PROJECT_SOURCE_DIR}/include/${header}" lines REGEX "^#include <phantomdb/")
    string(REGEX MATCHALL "phantomdb/[a-z0-9_/]+\\.hpp" lines "${lines}")
    foreach(included IN LISTS lines)
        list(APPEND readers_of_${included} ${header})
    endforeach()
endforeach()
foreach(base IN LISTS bases)
    string(MAKE_C_IDENTIFIER "base_${base}" name)
    add_precompiled(${name} ${compiler} phantomdb/${base}.hpp ${flags} ${definitions})
    set(file_of_${name} "${precompiled}")
    set(flags_of_${name} ${precompiled_flags})
    set(waiting ${readers_of_phantomdb/${base}.hpp})
    while(waiting)
        list(POP_BACK waiting header)
        if(NOT base_of_${header})
            set(base_of_${header} ${name})
            list(APPEND waiting ${readers_of_${header}})
        endif()
    endwhile()
endforeach()

set(top_level "")
set(checked "")
foreach(header IN LISTS headers)
    file(STRINGS "${PROJECT_SOURCE_DIR}/include/${header}" guard REGEX "^#pragma once$" LIMIT_COUNT 1)
    if(NOT guard)
        message(SEND_ERROR "include/${header} lacks #pragma once")
    endif()
    if(header IN_LIST alone_already AND header MATCHES "/.+/")
        continue()
    endif()
    string(MAKE_C_IDENTIFIER "${header}" name)
    set(source "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
    file(CONFIGURE OUTPUT "${source}" CONTENT "#include <${header}>\n")
    set(precompiled ${file_of_${base_of_${header}}})
    check_source(${name} "${source}" ${compiler} ${flags_of_${base_of_${header}}} -fsyntax-only)
    if(NOT header MATCHES "/.+/")
        list(POP_BACK checked stamp)
        list(APPEND top_level "${stamp}")
    endif()
endforeach()
add_custom_target(headers_top_level DEPENDS ${top_level})
add_build_suite(headers.top_level default headers_top_level)
add_custom_target(headers_alone DEPENDS ${checked})
add_build_suite(headers.alone long headers_alone)

set(precompiled "")
if(GCC_COMPILER)
    set(checked "")
    check_source(sanitized_plans "${CMAKE_CURRENT_SOURCE_DIR}/sanitized_plans.cpp" ${GCC_COMPILER} -fsyntax-only -fsanitize=undefined
                 "-I${PROJECT_SOURCE_DIR}/tests")
    add_custom_target(headers_sanitized DEPENDS ${checked})
    add_build_suite(headers.sanitized default headers_sanitized)
endif()

set(units ${engine_sources})
if(TARGET phantomdb_sql)
    list(APPEND units ${crypto_sources} ${client_sources} ${testing_sources} ${sql_sources})
endif()
list(TRANSFORM units REPLACE "^.*/([^/]+/[^/]+)$" "\\1")
list(LENGTH units last_unit)
math(EXPR last_unit "${last_unit} - 1")
set(units_of_batch 10)
list(JOIN headers ">\n#include <" includes)
file(CONFIGURE OUTPUT all_headers.cpp CONTENT "#include <${includes}>\n")

if(TARGET phantomdb_sql AND Clang_FOUND)
    set(checked "")
    file(CONFIGURE OUTPUT one_unit.cpp CONTENT [[
#include "all_headers.cpp"
#include <phantomdb/phantomdb.ipp>
#include <phantomdb/sql.ipp>
#include <phantomdb/client.ipp>
#include <phantomdb/testing.ipp>
]])
    check_source(one_unit "${CMAKE_CURRENT_BINARY_DIR}/one_unit.cpp" ${Clang_COMPILER} -fsyntax-only)
    add_custom_target(headers_one_unit DEPENDS ${checked})
    add_build_suite(headers.one_unit long headers_one_unit)
endif()

set(other_name gcc)
set(other_compiler "${GCC_COMPILER}")
list(APPEND flags -Wno-shadow -Wno-subobject-linkage)  # g++ takes joined files for headers: see cmake/toolchain.cmake.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(other_name clang)
    set(other_compiler "${Clang_COMPILER}")
    list(REMOVE_ITEM flags -Wno-shadow -Wno-subobject-linkage)
endif()
if(other_compiler)
    set(checked "")
    set(programs "")
    if(other_name STREQUAL "clang" OR NOT PHANTOMDB_DEVELOPMENT)  # The development build compiles the examples with g++.
        file(GLOB programs CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/examples/*.cpp")
    endif()
    if(TARGET phantomdb_sql)
        file(GLOB tools CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/tools/*")
        list(APPEND tools tests/cluster/program tests/compare/program tests/fuzz/program tests/raft/program tests/torture/program)
        foreach(tool IN LISTS tools)
            file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/${tool}/*.cpp")
            list(JOIN sources ">\n#include <" joined)
            if(sources)
                string(MAKE_C_IDENTIFIER "${tool}" name)
                file(CONFIGURE OUTPUT ${name}.cpp CONTENT "#include <${joined}>\n")
                list(APPEND programs "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
            endif()
        endforeach()
    endif()
    # g++ needs 8 GB for all libraries in one unit, so they are checked in batches. Neighboring units share most of their headers.
    foreach(first RANGE 0 ${last_unit} ${units_of_batch})
        list(SUBLIST units ${first} ${units_of_batch} batch)
        list(JOIN batch ">\n#include <" includes)
        file(CONFIGURE OUTPUT units_${first}.cpp CONTENT "#include <${includes}>\n")
        list(APPEND programs "${CMAKE_CURRENT_BINARY_DIR}/units_${first}.cpp")
    endforeach()
    foreach(source IN ITEMS "${CMAKE_CURRENT_BINARY_DIR}/all_headers.cpp" LISTS programs)
        cmake_path(GET source STEM name)
        cmake_path(GET source PARENT_PATH folder)
        cmake_path(GET folder STEM folder)
        check_source(${other_name}_${folder}_${name} "${source}" ${other_compiler} -fsyntax-only "-I${PROJECT_SOURCE_DIR}/tests"
                     "-I${PROJECT_SOURCE_DIR}")
    endforeach()
    add_custom_target(headers_${other_name} DEPENDS ${checked})
    add_build_suite(headers.${other_name} default headers_${other_name})
endif()
