# Defines the functions that the libraries' rules share. Relative source paths start at the caller's variable `source`.
# A file is written only if its content changes, so that a second run recompiles nothing.

# Defines a static library from the files that match the glob patterns, without those that match the regex EXCLUDE.
function(static_library name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" EXCLUDE "INCLUDE;DEFINE;OPTIONS")
    list(TRANSFORM arg_UNPARSED_ARGUMENTS PREPEND "${source}/" REGEX "^[^/]")
    list(TRANSFORM arg_INCLUDE PREPEND "${source}/" REGEX "^[^/]")
    file(GLOB files ${arg_UNPARSED_ARGUMENTS})
    if(arg_EXCLUDE)
        list(FILTER files EXCLUDE REGEX "(${arg_EXCLUDE})[^/]*$")
    endif()
    add_library(${name} STATIC ${files})
    target_include_directories(${name} PRIVATE ${arg_INCLUDE})
    target_compile_definitions(${name} PRIVATE ${arg_DEFINE})
    target_compile_options(${name} PRIVATE ${arg_OPTIONS})
endfunction()

function(write_if_changed path content)
    file(CONFIGURE OUTPUT "${path}" CONTENT "@content@" @ONLY)
endfunction()

# Replaces `old` with `new` in a source file, unless the file already contains `new`.
function(edit_source path old new)
    file(READ "${source}/${path}" content)
    string(FIND "${content}" "${new}" position)
    if(position EQUAL -1)
        string(REPLACE "${old}" "${new}" edited "${content}")
        if(edited STREQUAL content)
            message(FATAL_ERROR "${source}/${path} does not contain '${old}'. Adapt the edit to this version.")
        endif()
        file(WRITE "${source}/${path}" "${edited}")
    endif()
endfunction()

# Runs a command in the source folder while CMake configures, and sets `output` to what the command prints.
function(run)
    execute_process(COMMAND ${ARGN} WORKING_DIRECTORY "${source}" OUTPUT_VARIABLE output COMMAND_ERROR_IS_FATAL ANY)
    set(output "${output}" PARENT_SCOPE)
endfunction()

# Sets `source` to the folder of a source package, `version` to its upstream version, and `major`, `minor` and `patch`.
macro(select_package package)
    set(source "${SOURCES}/${package}")
    file(STRINGS "${source}/debian/changelog" heading LIMIT_COUNT 1)
    string(REGEX MATCH "[(]([0-9]+:)?(([0-9]+)[.]([0-9]+)[.]?([0-9]*))" heading "${heading}")
    set(version ${CMAKE_MATCH_2})
    set(major ${CMAKE_MATCH_3})
    set(minor ${CMAKE_MATCH_4})
    set(patch ${CMAKE_MATCH_5})
endmacro()

function(install_headers)
    list(TRANSFORM ARGN PREPEND "${source}/")
    file(COPY ${ARGN} DESTINATION "${prefix}/include")
endfunction()

function(install_license name path)
    configure_file("${path}" "${prefix}/share/licenses/${name}/copyright" COPYONLY)
endfunction()

# Writes a file for pkg-config. `libraries` includes the transitive ones, and an optional third argument adds flags.
function(install_pkg_config name libraries)
    write_if_changed("${prefix}/lib/pkgconfig/${name}.pc" "prefix=${prefix}
Name: ${name}
Description: A static build of ${name} for Windows
Version: ${version}
Cflags: \"-I\${prefix}/include\" ${ARGN}
Libs: \"-L\${prefix}/lib\" ${libraries}
")
endfunction()

# Writes a package for find_package that defines `target`. ALSO names other packages of the prefix that it loads.
function(install_cmake_package name target)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "ARCHIVES;DEFINE;ALSO")
    list(TRANSFORM arg_ARCHIVES PREPEND "${prefix}/lib/")
    set(content "if(NOT TARGET ${target})
    add_library(${target} INTERFACE IMPORTED)
    set_target_properties(${target} PROPERTIES INTERFACE_INCLUDE_DIRECTORIES \"${prefix}/include\"
        INTERFACE_LINK_LIBRARIES \"${arg_ARCHIVES}\" INTERFACE_COMPILE_DEFINITIONS \"${arg_DEFINE}\")
endif()
")
    foreach(other IN LISTS arg_ALSO)
        string(APPEND content "include(\"${prefix}/lib/cmake/${other}/${other}Config.cmake\")\n")
    endforeach()
    write_if_changed("${prefix}/lib/cmake/${name}/${name}Config.cmake" "${content}")
endfunction()
