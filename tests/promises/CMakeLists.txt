# What worked with a release goes on working. A folder a release, whose files stay as they are:
#     <program>.cpp            compiles, and ends with 0 for each line of <program>.commands (arguments), or without any
#                              It links the libraries whose headers it includes. Its standard input is empty.
#     <program>.expected       how each line begins that it prints; not for one whose status says whether all went well
#     directories.tar.zst      directories that the release wrote, and programs.tar.zst those of its programs; *.expected: what is in them
#                              (check_directories)
#     backup.phantom.zst       a backup (check_backup) and cluster.tar.zst the nodes of a cluster (check_cluster) with what backup.expected says
#     cluster.expected         the tables of the cluster, if they are not those of backup.expected
#     recovery.tar.zst         a full backup, an increment and an archive (check_recovery) with what directories.expected says
#     encrypted.tar.zst        an encrypted directory, backup and repository, with their keys (check_encrypted)
#     groups/                  a cluster with several Raft groups (check_groups)
#     <program>.c, .py         programs of the C API, as those of C++, and of embedded Python (check_python)
set(optional_libraries phantomdb_sql phantomdb_testing phantomdb_client phantomdb_search phantomdb_crypto phantomdb_c)
set(headers_of_libraries "phantomdb/(sql|server)" phantomdb/testing/ phantomdb/client phantomdb/search phantomdb/crypto "phantomdb\\.h>")
if(TARGET phantomdb_c AND NOT PHANTOMDB_SANITIZE)
    enable_language(C)
endif()

file(GLOB releases CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *)
foreach(release IN LISTS releases)
    if(NOT IS_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/${release}")
        continue()
    endif()
    file(GLOB sources CONFIGURE_DEPENDS ${release}/*.cpp ${release}/*.c)
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM name)
        file(READ ${source} text)
        set(libraries "")
        set(is_buildable ON)
        foreach(library header IN ZIP_LISTS optional_libraries headers_of_libraries)
            if(text MATCHES "#include <${header}")
                list(APPEND libraries ${library})
                if(NOT TARGET ${library})
                    set(is_buildable OFF)
                endif()
            endif()
        endforeach()
        if(NOT is_buildable OR (source MATCHES "\\.c$" AND PHANTOMDB_SANITIZE))  # The C compiler lacks the sanitizers' runtime.
            continue()
        endif()
        set(program promise_${release}_${name})
        add_executable(${program} EXCLUDE_FROM_ALL ${source})
        if(source MATCHES "\\.cpp$")
            list(APPEND libraries phantomdb)
            set_target_properties(${program} PROPERTIES PHANTOMDB_USERS_COMPILER ON)
        endif()
        target_link_libraries(${program} PRIVATE ${libraries})
        target_compile_options(${program} PRIVATE -O0)  # compiled often, run for a moment
        set_target_properties(${program} PROPERTIES LINKER_LANGUAGE CXX)  # The link options are those of the C++ compiler.
        add_suite(promises.${release}.${name} default NEEDS ${program} TIMEOUT 120
                  COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:${program}> -DSOURCES=${CMAKE_CURRENT_SOURCE_DIR}/${release}
                          -DNAME=${name} -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/run/${release}.${name}
                          -P ${CMAKE_CURRENT_SOURCE_DIR}/run.cmake)
    endforeach()
    if(NOT TARGET phantomsql)
        continue()
    endif()
    set(stored "${CMAKE_CURRENT_SOURCE_DIR}/${release}")
    foreach(kind directories programs)
        if(EXISTS "${stored}/${kind}.tar.zst")
            add_suite(promises.${release}.${kind} default NEEDS phantomd phantomsql
                      COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_directories $<TARGET_FILE:phantomsql> ${stored}/${kind}.tar.zst
                              ${stored}/${kind}.expected)
        endif()
    endforeach()
    if(EXISTS "${stored}/backup.phantom.zst")
        add_suite(promises.${release}.backup default NEEDS phantomd phantomsql
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_backup $<TARGET_FILE:phantomd> $<TARGET_FILE:phantomsql>
                          ${stored}/backup.phantom.zst ${stored}/backup.expected)
    endif()
    if(EXISTS "${stored}/recovery.tar.zst")
        add_suite(promises.${release}.recovery default NEEDS phantomd phantomsql
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_recovery $<TARGET_FILE:phantomd> $<TARGET_FILE:phantomsql>
                          ${stored}/recovery.tar.zst ${stored}/directories.expected)
    endif()
    if(EXISTS "${stored}/encrypted.tar.zst")
        add_suite(promises.${release}.encrypted default NEEDS phantomd phantomsql
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_encrypted $<TARGET_FILE:phantomd> $<TARGET_FILE:phantomsql>
                          ${stored}/encrypted.tar.zst)
    endif()
    if(EXISTS "${stored}/groups")
        add_suite(promises.${release}.groups default NEEDS phantomd
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_groups $<TARGET_FILE:phantomd> ${stored}/groups)
    endif()
    file(GLOB python_programs ${release}/*.py)
    if(python_programs AND TARGET phantomdb_c AND NOT PHANTOMDB_SANITIZE)
        add_script_suite(promises.${release}.python default check_python ARGUMENTS "${PROJECT_BINARY_DIR}" "${stored}" NEEDS phantomdb_c
                         LOCK python_packages)
    endif()
    if(EXISTS "${stored}/cluster.tar.zst")
        set(expected "${stored}/cluster.expected")
        if(NOT EXISTS "${expected}")
            set(expected "${stored}/backup.expected")
        endif()
        add_suite(promises.${release}.cluster default NEEDS phantomd phantomsql
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_cluster $<TARGET_FILE:phantomd> $<TARGET_FILE:phantomsql>
                          ${stored}/cluster.tar.zst ${expected})
    endif()
endforeach()
