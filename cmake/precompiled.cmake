# Precompiled headers for checks that call a compiler by themselves.

# Adds a rule that precompiles the headers `headers` with `compiler` and the flags that follow. `-include <name>.hpp` of the current binary folder
# then reads them at once. Sets `precompiled` to the file that the rule makes.
function(add_precompiled name compiler headers)
    set(header "${CMAKE_CURRENT_BINARY_DIR}/${name}.hpp")
    list(JOIN headers ">\n#include <" includes)
    file(CONFIGURE OUTPUT "${header}" CONTENT "#include <${includes}>\n")
    set(made "${header}.gch")
    if(compiler MATCHES "clang[^/]*$")
        set(made "${header}.pch")
        list(APPEND ARGN -fpch-instantiate-templates)
    endif()
    add_custom_command(OUTPUT "${made}" COMMAND ${compiler} "${ARGN}" -MD -MF "${made}.d" -MT "${made}" -x c++-header "${header}" -o "${made}"
                       DEPENDS "${header}" DEPFILE "${made}.d" COMMENT "precompiling ${name}" COMMAND_EXPAND_LISTS VERBATIM)
    set(precompiled "${made}" PARENT_SCOPE)
endfunction()
