# Every examples/<name>.cpp is a program and a test: it must end with 0 and, where <name>.expected exists, print just that.
# Where <name>.sql exists, phantomsql then runs it over the directory <name>.phantom that the program has made.
# A file <name>.c is the same for the C API.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
if(TARGET phantomdb_c AND NOT PHANTOMDB_SANITIZE)
    enable_language(C)
    file(GLOB c_sources CONFIGURE_DEPENDS *.c)
    list(APPEND sources ${c_sources})
endif()
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    set(library phantomdb)
    if(source MATCHES "\\.c$")
        set(library phantomdb_c)
    elseif(name STREQUAL "break_your_program")
        set(library phantomdb_testing)
    elseif(name STREQUAL "encrypted_notes")
        set(library phantomdb_crypto)
    elseif(name STREQUAL "hybrid_search")
        set(library phantomdb_sql)
    elseif(name STREQUAL "http_service" AND TARGET phantomdb_client)
        set(library phantomdb_client)
    endif()
    if(NOT TARGET ${library})
        continue()
    endif()
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${library} phantomdb_strict)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/examples"
                                             LINKER_LANGUAGE CXX)  # The link options are those of the C++ compiler.
    if(name STREQUAL "hybrid_search")  # It needs a model, so tests/vectors/ runs it.
        continue()
    endif()
    set(shell "")
    if(TARGET phantomsql AND EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${name}.sql")
        set(shell -DSHELL=$<TARGET_FILE:phantomsql>)
    endif()
    add_test(NAME example.${name}
             COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:${name}> -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/run/${name}
                     -DNAME=${name} -DSOURCES=${CMAKE_CURRENT_SOURCE_DIR} ${shell} -P ${CMAKE_CURRENT_SOURCE_DIR}/run.cmake)
    set_tests_properties(example.${name} PROPERTIES TIMEOUT 120 FIXTURES_REQUIRED programs)
endforeach()
