# `cmake --install`, in three components.
#     library   headers, the libraries that were built, and a package for find_package(phantomdb)
#     c         phantomdb.h and the shared library libphantomdb
#     server    phantomd, phantomsql and the systemd unit

include(CMakePackageConfigHelpers)
include("${CMAKE_CURRENT_LIST_DIR}/notices.cmake")
set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/phantomdb)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME library)
install(DIRECTORY include/phantomdb DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} FILES_MATCHING PATTERN "*.hpp" PATTERN "*.ipp")
install(TARGETS phantomdb phantomdb_engine EXPORT phantomdb-core ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
if(TARGET phantomdb_testing)
    install(TARGETS phantomdb_testing EXPORT phantomdb-core ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
endif()
install(EXPORT phantomdb-core NAMESPACE phantomdb:: DESTINATION ${package_folder} FILE phantomdb-core.cmake)
if(TARGET phantomdb_client)
    install(TARGETS phantomdb_client EXPORT phantomdb-client ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
    install(EXPORT phantomdb-client NAMESPACE phantomdb:: DESTINATION ${package_folder} FILE phantomdb-client.cmake)
endif()
if(TARGET phantomdb_search)
    install(TARGETS phantomdb_search EXPORT phantomdb-search)
    install(EXPORT phantomdb-search NAMESPACE phantomdb:: DESTINATION ${package_folder} FILE phantomdb-search.cmake)
endif()
if(TARGET phantomdb_sql)
    install(TARGETS phantomdb_sql EXPORT phantomdb-sql ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
    install(EXPORT phantomdb-sql NAMESPACE phantomdb:: DESTINATION ${package_folder} FILE phantomdb-sql.cmake)
    get_target_property(pg_query_library PgQuery::PgQuery IMPORTED_LOCATION)
    get_target_property(pg_query_headers PgQuery::PgQuery INTERFACE_INCLUDE_DIRECTORIES)
    if(pg_query_library MATCHES "/dependencies/libpg_query-15/")  # ours, so nobody else installs it
        set(brings_pg_query ON)
        install(FILES "${pg_query_headers}/pg_query.h" DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/libpg_query-15/include)
        install(FILES "${pg_query_library}" DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/libpg_query-15/lib)
    endif()
endif()

configure_package_config_file(cmake/phantomdb-config.cmake.in "${PROJECT_BINARY_DIR}/phantomdb-config.cmake"
                              INSTALL_DESTINATION ${package_folder})
write_basic_package_version_file("${PROJECT_BINARY_DIR}/phantomdb-config-version.cmake" COMPATIBILITY SameMinorVersion)
install(FILES "${PROJECT_BINARY_DIR}/phantomdb-config.cmake" "${PROJECT_BINARY_DIR}/phantomdb-config-version.cmake"
        cmake/dependencies.cmake cmake/FindPgQuery.cmake cmake/FindStemmer.cmake DESTINATION ${package_folder})
install(FILES deploy/debian/copyright DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/libphantomdb-dev)

if(TARGET phantomdb_c)
    set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME c)
    install(TARGETS phantomdb_c EXPORT phantomdb-c LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR})
    install(EXPORT phantomdb-c NAMESPACE phantomdb:: DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/phantomdb-c FILE phantomdb-c-config.cmake)
    install(FILES include/phantomdb.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
endif()

if(TARGET phantomd AND WIN32)
    set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME server)
    include("${CMAKE_CURRENT_LIST_DIR}/windows/install.cmake")
elseif(TARGET phantomd)
    set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME server)
    install(TARGETS phantomd phantomsql RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
    # systemd reads lib/, whatever CMAKE_INSTALL_LIBDIR is.
    install(FILES deploy/systemd/phantomdb.service DESTINATION lib/systemd/system)
    install(FILES deploy/systemd/sysusers.conf DESTINATION lib/sysusers.d RENAME phantomdb.conf)
    write_third_party_notices("${PROJECT_BINARY_DIR}/third-party")
    install(FILES deploy/debian/copyright "${PROJECT_BINARY_DIR}/third-party" DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/phantomdb)
endif()
