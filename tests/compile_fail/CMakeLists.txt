# Programs that must not compile. The first line of each names the sentence the compiler has to say:
#     // expect: a query selects at least one column
# With PHANTOMDB_CONTROL defined the same file must compile, so that it fails for that reason only.
# Clang repeats g++'s runs with PHANTOMDB_LONG_TESTS, and after a change of these programs or of the headers that refuse them.

include(precompiled)
find_package(Clang QUIET)
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
is_due(clang_is_due tests/compile_fail/ cmake/precompiled "include/phantomdb/[^/]*\\.hpp"
       "include/phantomdb/(base|database|exec/typed|plan|query|schema|testing|value)/.*\\.hpp" "include/phantomdb/sql/[^/]*\\.hpp")
foreach(compiler gcc clang)
    if(compiler STREQUAL "gcc" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        set(path "${CMAKE_CXX_COMPILER}")
    elseif(compiler STREQUAL "clang" AND Clang_FOUND AND (clang_is_due OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU"))
        set(path "${Clang_COMPILER}")
    else()
        if(compiler STREQUAL "clang" AND Clang_FOUND)
            add_skipped_test(compile_fail.all.clang)
        endif()
        continue()
    endif()
    # As in a target that links phantomdb::phantomdb.
    add_precompiled(umbrella_${compiler} ${path} phantomdb/phantomdb.hpp -std=c++20 "-I${PROJECT_SOURCE_DIR}/include")
    add_custom_target(umbrella_${compiler} ALL DEPENDS "${precompiled}")
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM name)
        add_test(NAME compile_fail.${name}.${compiler}
                 COMMAND ${CMAKE_COMMAND} -DCOMPILER=${path} -DSOURCE=${source} -DINCLUDE=${PROJECT_SOURCE_DIR}/include
                         -DPRECOMPILED=${CMAKE_CURRENT_BINARY_DIR}/umbrella_${compiler}.hpp
                         -P ${CMAKE_CURRENT_SOURCE_DIR}/expect_failure.cmake)
        set_tests_properties(compile_fail.${name}.${compiler} PROPERTIES TIMEOUT 300 FIXTURES_REQUIRED programs)
    endforeach()
endforeach()
