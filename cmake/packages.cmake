# `cpack`: a deb and a tgz of the components library and server of install.cmake. tools/package builds and runs it.

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_SOURCE_GENERATOR "")  # git archive knows better what is source
set(CPACK_COMPONENTS_ALL library server)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PACKAGE_NAME phantomdb)
set(CPACK_PACKAGE_VENDOR PhantomDB)
set(CPACK_PACKAGE_CONTACT "PhantomDB maintainers" CACHE STRING "Who answers for the packages: Name <address>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "relational database: embedded, served or replicated")
set(CPACK_RESOURCE_FILE_LICENSE "${PROJECT_SOURCE_DIR}/LICENSE")
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

string(TOLOWER "${PROJECT_VERSION}-${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR}" archive_suffix)
set(CPACK_ARCHIVE_COMPONENT_INSTALL ON)
set(CPACK_ARCHIVE_SERVER_FILE_NAME phantomdb-${archive_suffix})
set(CPACK_ARCHIVE_LIBRARY_FILE_NAME libphantomdb-dev-${archive_suffix})

if(WIN32)  # A zip file holds the programs.
    set(CPACK_GENERATOR ZIP)
    set(CPACK_COMPONENTS_ALL server)
    include(CPack)
    return()
endif()

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

# Clients send old names of time zones, such as Asia/Calcutta. Some distributions moved them from tzdata to tzdata-legacy.
set(time_zone_packages tzdata)
execute_process(COMMAND dpkg-query --search /usr/share/zoneinfo/Asia/Calcutta OUTPUT_VARIABLE old_zones_owner ERROR_QUIET)
if(NOT old_zones_owner MATCHES "^tzdata:")
    execute_process(COMMAND apt-cache show tzdata-legacy OUTPUT_VARIABLE legacy_package ERROR_QUIET)
    if(old_zones_owner MATCHES "^tzdata-legacy:" OR legacy_package MATCHES "Package: tzdata-legacy")
        set(time_zone_packages "tzdata, tzdata-legacy")
    endif()
endif()

set(CPACK_DEBIAN_SERVER_PACKAGE_NAME phantomdb)
set(CPACK_DEBIAN_SERVER_PACKAGE_SECTION database)
set(CPACK_DEBIAN_SERVER_DESCRIPTION
    "The server phantomd, which speaks the protocol of PostgreSQL, its systemd\nunit, and the shell phantomsql.")
set(CPACK_DEBIAN_SERVER_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS "adduser, ${time_zone_packages}")
set(CPACK_DEBIAN_SERVER_PACKAGE_RECOMMENDS "ca-certificates, libcurl4, libjose0")  # Buckets and OAuth load them.
set(CPACK_DEBIAN_SERVER_PACKAGE_SUGGESTS postgresql-client)
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_EXTRA postinst prerm postrm)
list(TRANSFORM CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_EXTRA PREPEND "${PROJECT_SOURCE_DIR}/deploy/debian/")

# Static libraries: a program has to be compiled with the Boost that they were compiled with.
set(development_packages libboost${phantomdb_boost_version}-dev librange-v3-dev liblz4-dev libzstd-dev pkgconf)
if(TARGET phantomdb_sql)
    list(APPEND development_packages libboost-json${phantomdb_boost_version}-dev libssl-dev libicu-dev libstemmer-dev libcrypt-dev libfmt-dev
                libspdlog-dev zlib1g-dev libzip-dev libexpat1-dev libsnappy-dev libbrotli-dev libsqlite3-dev "${time_zone_packages}")
    if(NOT brings_pg_query)
        list(APPEND development_packages "libpg-query-dev (>= 15)" "libpg-query-dev (<< 16)")
    endif()
endif()
set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME libphantomdb-dev)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_LIBRARY_DESCRIPTION "Headers, static libraries and the CMake package for C++20 programs that\nembed PhantomDB.")
list(JOIN development_packages ", " CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS)

include(CPack)
