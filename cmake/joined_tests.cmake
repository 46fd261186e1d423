# Compiles the test files of a folder in a few large units. Most of a test's compile time goes into templates that its neighbours use, too.
#
# A unit first includes what its files include, then each file inside a namespace of its own, so that their names cannot collide.
# A file that needs the global namespace, or has a macro or a condition before an include, stays a unit by itself.

set(files_of_joined_test 8)
set(needs_own_unit "\n(BOOST_|template <>|extern |namespace [a-z_:]+ {|#(if|define).*\n#include)")

# Sets `result` to the files to compile in the place of `sources`.
function(join_tests folder sources result)
    set(units "")
    set(joinable "")
    foreach(source IN LISTS sources)
        file(READ "${source}" text)
        if("\n${text}" MATCHES "${needs_own_unit}")
            list(APPEND units "${source}")
        else()
            list(APPEND joinable "${source}")
        endif()
    endforeach()
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${sources})

    list(LENGTH joinable count)
    math(EXPR groups "(${count} + ${files_of_joined_test} - 1) / ${files_of_joined_test}")
    set(place 0)
    foreach(source IN LISTS joinable)
        math(EXPR group "${place} * ${groups} / ${count} + 1")
        math(EXPR place "${place} + 1")
        file(STRINGS "${source}" includes REGEX "^#include ")
        list(APPEND includes_${group} ${includes})
        cmake_path(GET source STEM name)
        # The path is relative to tests/, so that the unit is the same in every clone, for ccache.
        string(APPEND bodies_${group} "namespace tests_of_${name} {\n#include <${folder}/${name}.cpp>\n}\n")
    endforeach()
    while(groups GREATER 0)
        list(JOIN includes_${groups} "\n" head)
        set(unit "${CMAKE_CURRENT_BINARY_DIR}/joined/${folder}_${groups}.cpp")
        file(CONFIGURE OUTPUT "${unit}" CONTENT "${head}\n\n${bodies_${groups}}" @ONLY)
        # The folder is for includes without a path. g++ takes unnamed namespaces outside of the main file for a mistake.
        set_source_files_properties("${unit}" PROPERTIES COMPILE_OPTIONS
                                    "-iquote${CMAKE_CURRENT_SOURCE_DIR}/${folder};$<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>")
        list(APPEND units "${unit}")
        math(EXPR groups "${groups} - 1")
    endwhile()
    set(${result} ${units} PARENT_SCOPE)
endfunction()

# Sets `result` to one unit for each subfolder of `folder`, except `program`. These are libraries, so their files share a namespace.
function(join_subfolders folder result)
    file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" ${folder}/*/*.cpp)
    list(FILTER sources EXCLUDE REGEX "/program/[^/]+$")
    if(NOT PHANTOMDB_BUILD_ONCE)
        set(${result} ${sources} PARENT_SCOPE)
        return()
    endif()
    list(TRANSFORM sources REPLACE "/[^/]+$" "" OUTPUT_VARIABLE subfolders)
    list(REMOVE_DUPLICATES subfolders)
    set(units "")
    foreach(subfolder IN LISTS subfolders)
        set(members ${sources})
        list(FILTER members INCLUDE REGEX "^${subfolder}/")
        list(JOIN members ">\n#include <" includes)
        list(APPEND units "${CMAKE_CURRENT_BINARY_DIR}/joined/${subfolder}.cpp")
        file(CONFIGURE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/joined/${subfolder}.cpp" CONTENT "#include <${includes}>\n")
    endforeach()
    set(${result} ${units} PARENT_SCOPE)
endfunction()
