# Precompiled headers for the development build, and for checks that call a compiler by themselves.

include_guard()

# The launcher of such compilers. It records their times, and lets clones share their results.
set(compile_launcher "${PROJECT_SOURCE_DIR}/cmake/development/compile" "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}")

# Adds a rule that precompiles the headers `headers` with `compiler` and the flags that follow. Sets `precompiled` to the file that the
# rule makes, and `precompiled_flags` to the flags with which the compiler reads it.
function(add_precompiled name compiler headers)
    set(header "${CMAKE_CURRENT_BINARY_DIR}/precompiled/${name}.hpp")
    list(JOIN headers ">\n#include <" includes)
    file(CONFIGURE OUTPUT "${header}" CONTENT "#include <${includes}>\n")
    set(output "${header}.gch")
    set(precompiled_flags -include "${header}" PARENT_SCOPE)
    if(compiler MATCHES "clang[^/]*$" OR (compiler STREQUAL CMAKE_CXX_COMPILER AND CMAKE_CXX_COMPILER_ID MATCHES "Clang"))
        set(output "${header}.pch")
        set(precompiled_flags -include-pch "${output}" PARENT_SCOPE)
        list(APPEND ARGN -fpch-instantiate-templates)
    endif()
    add_custom_command(OUTPUT "${output}" DEPENDS "${header}" DEPFILE "${output}.d"
                       COMMAND ${compile_launcher} ${compiler} "${ARGN}" -MD -MF "${output}.d" -MT "${output}" -x c++-header "${header}"
                               -o "${output}"
                       COMMENT "precompiling ${name}" COMMAND_EXPAND_LISTS VERBATIM)
    set(precompiled "${output}" PARENT_SCOPE)
endfunction()
