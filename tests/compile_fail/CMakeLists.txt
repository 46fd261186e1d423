# Programs that must not compile. The first line of each names the sentence the compiler has to say:
#     // expect: a query selects at least one column
# With PHANTOMDB_CONTROL defined the same file must compile, so that it fails for that reason only.
# The default tier asks g++, and the long tier also clang.

find_package(Clang QUIET)
find_package(GCC QUIET)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(GCC_COMPILER "${CMAKE_CXX_COMPILER}")
endif()
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
set(names gcc clang)
set(compilers "${GCC_COMPILER}" "${Clang_COMPILER}")
set(tiers default long)
foreach(name compiler tier IN ZIP_LISTS names compilers tiers)
    if(NOT compiler)
        continue()
    endif()
    # As in a target that links phantomdb::phantomdb.
    add_precompiled(umbrella_${name} ${compiler} phantomdb/phantomdb.hpp -std=c++20 "-I${PROJECT_SOURCE_DIR}/include")
    add_custom_target(umbrella_${name} ALL DEPENDS "${precompiled}")
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM stem)
        add_script_suite(compile_fail.${stem}.${name} ${tier} expect_failure.py ARGUMENTS "${compiler}" "${precompiled}" "${source}"
                         NEEDS umbrella_${name} TIMEOUT 300)
    endforeach()
endforeach()
