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
        set_target_properties(docs_${name} PROPERTIES PHANTOMDB_INCLUDES phantomdb/phantomdb.hpp)
        add_script_suite(docs.${name} default check.py ARGUMENTS ${page} "${PROJECT_BINARY_DIR}" NEEDS docs_${name} phantomd phantomsql
                         TIMEOUT 900)
    endforeach()
endif()
add_script_suite(docs.links quick links.py ARGUMENTS NEEDS)
add_script_suite(docs.cpp_api quick cpp_api.py ARGUMENTS NEEDS)
if(NOT TARGET phantomd)
    return()
endif()

# docs.reference    The pages of docs/reference/ that are generated from the programs are current.
add_script_suite(docs.reference quick reference.py TIMEOUT 300)

# docs.server_tutorial, docs.cluster_tutorial    The commands of a tutorial are run, and must print what it shows (tutorials.py).
foreach(name server cluster)
    add_script_suite(docs.${name}_tutorial default tutorials.py ARGUMENTS docs/start/${name}.md "${PROJECT_BINARY_DIR}" TIMEOUT 900)
endforeach()

# docs.embed_tutorial    The tutorial's project is built against an installation of this build, and prints what the page shows.
if(PHANTOMDB_INSTALL)
    set(environment "CXX=${CMAKE_CXX_COMPILER}" CMAKE_GENERATOR=Ninja)
    if(PHANTOMDB_SANITIZE)
        list(APPEND environment "CXXFLAGS=-fsanitize=${PHANTOMDB_SANITIZE}")
    endif()
    add_script_suite(docs.embed_tutorial default embed_tutorial.py NEEDS ${installed_targets} TIMEOUT 900 ENVIRONMENT ${environment})
endif()
