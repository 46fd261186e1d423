# The build for development (PHANTOMDB_DEVELOPMENT) gives each unit an optimization level and a precompiled header.
# It is included last, and changes only how the existing targets are compiled and linked. docs/internals/build.md gives the reasons.
#
# The level of a source file is its property PHANTOMDB_LEVEL, or else that of its target, or else O0. A target with the property
# PHANTOMDB_USERS_COMPILER is compiled by g++, as most users' programs are.

include(precompiled)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# A row has a name, the kind of unit that may use it, and headers. A unit gets the first row whose headers it includes anyway.
# Precompiling costs as much as it saves in two units, so a row needs at least three.
set(session_headers
    "phantomdb/sql/session/core.hpp phantomdb/sql/instance_state.hpp phantomdb/mvcc/local_shard.hpp phantomdb/sql/bind/binder.hpp")
set(precompiled_rows
    "client_test    O0+client      support/catch.hpp phantomdb/phantomdb.hpp"
    "typed_test     O0             support/catch.hpp phantomdb/phantomdb.hpp"
    "client         O0+client      phantomdb/phantomdb.hpp"
    "session        O0             ${session_headers}"
    "typed          O0             phantomdb/phantomdb.hpp"
    "directory      O0             phantomdb/instance/directory_engine.hpp"
    "plain_test     O0             support/catch.hpp"
    "shard_test     O1             support/catch.hpp phantomdb/mvcc/shard.hpp"
    "fast_test      O1             support/catch.hpp"
    "fast_session   O1             ${session_headers}"
    "group_node     O1             phantomdb/cluster/groups/node.hpp"
    "index_method   O1             phantomdb/table/index/index_method.hpp"
    "values         O1             phantomdb/value/text_io.hpp"
    "users_client   O0+client+gcc  phantomdb/phantomdb.hpp"
    "users_typed    O0+gcc         phantomdb/phantomdb.hpp")
set(standard_headers_of_tests algorithm charconv condition_variable deque filesystem fstream future iostream list map random ranges regex
                              set shared_mutex span sstream thread unordered_map unordered_set variant)

# The checks of ASan and UBSan more than double the optimizer's work, so it gets only the storage layers of the libraries.
if(PHANTOMDB_SANITIZE MATCHES "address")
    set(unoptimized ${engine_sources} ${sql_sources} ${testing_sources})
    list(FILTER unoptimized EXCLUDE REGEX "/(storage|storage_columnar|mvcc|spill)\\.cpp$")
    set_source_files_properties(${unoptimized} PROPERTIES PHANTOMDB_LEVEL O0)
    list(TRANSFORM precompiled_rows REPLACE " O1 +phantomdb/" " O0 phantomdb/")
endif()

if(NOT PHANTOMDB_SANITIZE)  # Sanitizers need one compiler for all units.
    find_package(GCC QUIET)
endif()

# Sets `result` to the libraries and programs of `folder` and its subfolders.
function(find_compiled_targets folder result)
    get_directory_property(targets DIRECTORY "${folder}" BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
        get_target_property(type ${target} TYPE)
        if(type MATCHES "^(INTERFACE_LIBRARY|UTILITY)$")
            list(REMOVE_ITEM targets ${target})
        endif()
    endforeach()
    get_directory_property(subfolders DIRECTORY "${folder}" SUBDIRECTORIES)
    foreach(subfolder IN LISTS subfolders)
        find_compiled_targets("${subfolder}" more)
        list(APPEND targets ${more})
    endforeach()
    set(${result} ${targets} PARENT_SCOPE)
endfunction()

# Adds the rule for the row `name`, and sets file_of_<name> and flags_of_<name>.
function(add_precompiled_row name)
    separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${configuration}}")
    get_directory_property(folder_flags COMPILE_OPTIONS)
    get_directory_property(definitions COMPILE_DEFINITIONS)
    list(APPEND definitions PHANTOMDB_HAS_LZ4 PHANTOMDB_HAS_ZSTD)
    if(kind_of_${name} MATCHES "client")
        list(APPEND definitions PHANTOMDB_HAS_CLIENT)
    endif()
    list(TRANSFORM definitions PREPEND -D)
    set(compiler "${CMAKE_CXX_COMPILER}")
    if(kind_of_${name} MATCHES "gcc")
        set(compiler "${GCC_COMPILER}")
    endif()
    set(headers ${headers_of_${name}})
    list(TRANSFORM headers REPLACE "/phantomdb.hpp$" "/precompiled.hpp")  # Users' CMake projects get that one, too.
    if("support/catch.hpp" IN_LIST headers)
        list(APPEND headers ${standard_headers_of_tests})
    endif()
    string(SUBSTRING "${kind_of_${name}}" 0 2 level)
    add_precompiled(${name} "${compiler}" "${headers}" ${flags} ${folder_flags} ${definitions} ${strict_warnings} -std=c++20 -${level}
                    -fPIC "-I${PROJECT_SOURCE_DIR}/include" "-I${PROJECT_SOURCE_DIR}/tests")
    set(file_of_${name} "${precompiled}" PARENT_SCOPE)
    set(flags_of_${name} -fPIC ${precompiled_flags} PARENT_SCOPE)
endfunction()

string(TOUPPER "${CMAKE_BUILD_TYPE}" configuration)
foreach(row IN LISTS precompiled_rows)
    string(REGEX REPLACE " +" ";" headers "${row}")
    list(POP_FRONT headers name kind)
    set(kind_of_${name} ${kind})
    set(headers_of_${name} ${headers})
    list(JOIN headers "," headers)
    string(APPEND candidates_of_${kind} "\t${name}=${headers}")
endforeach()

set(requests "")
set(requesting_targets "")
set(requesting_sources "")
find_compiled_targets("${PROJECT_SOURCE_DIR}" targets)
foreach(target IN LISTS targets)
    foreach(property TYPE SOURCES SOURCE_DIR LINK_LIBRARIES PHANTOMDB_LEVEL PHANTOMDB_USERS_COMPILER)
        get_target_property(target_${property} ${target} ${property})
    endforeach()
    set(traits "")
    if("phantomdb_client" IN_LIST target_LINK_LIBRARIES)
        string(APPEND traits +client)
    endif()
    set(launcher ${compile_launcher})
    if(target_PHANTOMDB_USERS_COMPILER AND GCC_FOUND)
        string(APPEND traits +gcc)
        list(APPEND launcher --with "${GCC_COMPILER}")
    elseif(target_TYPE MATCHES "^(EXECUTABLE|SHARED_LIBRARY)$" AND target_LINK_LIBRARIES MATCHES "phantomdb_sql" AND PHANTOMDB_SQL)
        # The linker keeps the first copy of an inline function, so the optimized objects come before the program's own.
        if(NOT target_PHANTOMDB_LEVEL STREQUAL "O1")
            target_link_options(${target} PRIVATE $<TARGET_FILE:phantomdb_engine> $<TARGET_FILE:phantomdb_sql>)
        endif()
    endif()
    set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher}")

    set(optimized "")
    foreach(source IN LISTS target_SOURCES)
        if(NOT source MATCHES "\\.cpp$")
            continue()
        endif()
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY "${target_SOURCE_DIR}" OUTPUT_VARIABLE path)
        get_source_file_property(level "${path}" TARGET_DIRECTORY ${target} PHANTOMDB_LEVEL)
        if(NOT level)
            set(level ${target_PHANTOMDB_LEVEL})
        endif()
        if(level STREQUAL "O1")
            list(APPEND optimized "${source}")
        else()
            set(level O0)
        endif()
        set_property(SOURCE "${path}" TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS -${level})
        get_source_file_property(is_generated "${path}" TARGET_DIRECTORY ${target} GENERATED)
        if(is_generated)  # The file does not exist yet, so its target names a header that it will include.
            get_target_property(header ${target} PHANTOMDB_INCLUDES)
            if(NOT header)
                continue()
            endif()
            string(APPEND requests "${PROJECT_SOURCE_DIR}/include/${header}${candidates_of_${level}${traits}}\n")
        else()
            string(APPEND requests "${path}${candidates_of_${level}${traits}}\n")
        endif()
        list(APPEND requesting_targets ${target})
        list(APPEND requesting_sources "${path}")
    endforeach()
    if(optimized)
        list(REMOVE_ITEM target_SOURCES ${optimized})
        list(PREPEND target_SOURCES ${optimized})
        set_target_properties(${target} PROPERTIES SOURCES "${target_SOURCES}")
    endif()
endforeach()

file(WRITE "${PROJECT_BINARY_DIR}/precompiled/requests" "${requests}")
execute_process(COMMAND "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_LIST_DIR}/development/choose_headers.py"
                        "${PROJECT_BINARY_DIR}/precompiled/requests" OUTPUT_VARIABLE choices COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "[^\n]+" choices "${choices}")
foreach(target source name IN ZIP_LISTS requesting_targets requesting_sources choices)
    if(name STREQUAL "none")
        continue()
    endif()
    if(NOT file_of_${name})
        add_precompiled_row(${name})
        add_custom_target(precompiled_${name} DEPENDS "${file_of_${name}}")
    endif()
    set_property(SOURCE "${source}" TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS ${flags_of_${name}})
    set_property(SOURCE "${source}" TARGET_DIRECTORY ${target} APPEND PROPERTY OBJECT_DEPENDS "${file_of_${name}}")
endforeach()
