# docs.<page>    The examples of a page, taken from the page: compiled, run, and compared with what the page shows (check.py).
# docs.links     The files, pages and headings that the documentation names exist.
if(TARGET phantomdb_sql)
    foreach(page README.md docs/guides/typed-queries.md docs/guides/typed-services.md docs/guides/sql-from-cpp.md
                 docs/guides/checked-sql.md docs/guides/async.md docs/guides/typed-search.md)
        cmake_path(GET page STEM name)
        string(TOLOWER "${name}" name)
        set(source "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
        add_custom_command(OUTPUT "${source}"
                           COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/extract.py" ${page} "${source}"
                           DEPENDS "${PROJECT_SOURCE_DIR}/${page}" extract.py pages.py
                           COMMENT "taking the program out of ${page}" VERBATIM)
        add_executable(docs_${name} EXCLUDE_FROM_ALL "${source}")
        target_link_libraries(docs_${name} PRIVATE phantomdb_sql phantomdb_strict)
        if(name MATCHES "^(typed-|checked-|async)")  # client.guides also runs these against servers.
            target_link_libraries(docs_${name} PRIVATE phantomdb_client)
        endif()
        target_compile_options(docs_${name} PRIVATE -O0)  # These programs compile far longer than they run.
        target_include_directories(docs_${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
        add_test(NAME docs.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check.py" ${page}
                                           "${PROJECT_BINARY_DIR}" "${CMAKE_COMMAND}")
        set_tests_properties(docs.${name} PROPERTIES RESOURCE_LOCK build TIMEOUT 900 SKIP_RETURN_CODE 77)
    endforeach()
endif()
add_test(NAME docs.links COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/links.py")
add_test(NAME docs.cpp_api COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/cpp_api.py")
if(TARGET phantomd)
    # The pages of docs/reference/ that are generated from the programs are current.
    add_test(NAME docs.reference COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/reference.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(docs.reference PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
endif()
# docs.server_tutorial, docs.cluster_tutorial    The commands of a tutorial are run, and must print what it shows (tutorials.py).
if(TARGET phantomd)
    foreach(name server cluster)
        add_test(NAME docs.${name}_tutorial COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/tutorials.py"
                                                    docs/start/${name}.md "${PROJECT_BINARY_DIR}")
        set_tests_properties(docs.${name}_tutorial PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
    endforeach()
endif()
# docs.embed_tutorial    The tutorial's project is built against an installation of this build, and prints what the page shows.
if(TARGET phantomd AND PHANTOMDB_INSTALL)
    add_test(NAME docs.embed_tutorial COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/embed_tutorial.py" "${PROJECT_BINARY_DIR}")
    set(environment "CXX=${CMAKE_CXX_COMPILER}" CMAKE_GENERATOR=Ninja)
    if(PHANTOMDB_SANITIZE)
        list(APPEND environment "CXXFLAGS=-fsanitize=${PHANTOMDB_SANITIZE}")
    endif()
    set_tests_properties(docs.embed_tutorial PROPERTIES TIMEOUT 900 ENVIRONMENT "${environment}" FIXTURES_REQUIRED programs)
endif()
