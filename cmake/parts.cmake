# Settles which parts are built: PHANTOMDB_CLIENT, _CRYPTO, _SEARCH, _SQL and _TOOLS are ON or OFF afterwards, and their libraries are found.

include(dependencies)
set(advice "On Debian and Ubuntu, ${PROJECT_SOURCE_DIR}/tools/bootstrap --run installs them.")

phantomdb_find_dependencies(core missing)
if(missing)
    message(FATAL_ERROR "phantomdb needs: ${missing}. ${advice}")
endif()

if(PHANTOMDB_CLIENT STREQUAL "AUTO" AND NOT (PHANTOMDB_SQL AND CMAKE_SYSTEM_NAME STREQUAL "Linux"))
    set(PHANTOMDB_CLIENT OFF)
endif()
if(PHANTOMDB_CRYPTO STREQUAL "AUTO" AND CMAKE_CROSSCOMPILING)  # The search could find the host's OpenSSL.
    set(PHANTOMDB_CRYPTO OFF)
endif()
foreach(part client crypto search sql tools)
    string(TOUPPER PHANTOMDB_${part} switch)
    if(NOT ${switch} OR (part MATCHES "^tools$" AND NOT PHANTOMDB_SQL))  # the tools are made of the SQL library
        set(${switch} OFF)
        continue()
    endif()
    phantomdb_find_dependencies(${part} missing)
    if(NOT missing)
        set(${switch} ON)
    elseif(${switch} STREQUAL "AUTO")
        message(STATUS "phantomdb: no ${part} without ${missing}. ${advice}")
        set(${switch} OFF)
    else()
        message(FATAL_ERROR "${switch} needs: ${missing}. ${advice} Or do without that part: -D${switch}=OFF.")
    endif()
endforeach()
if(PHANTOMDB_TESTS AND NOT PHANTOMDB_SEARCH)
    message(FATAL_ERROR "The tests need phantomdb::search, and so libstemmer. ${advice} Or say -DPHANTOMDB_TESTS=OFF.")
endif()
if(PHANTOMDB_TESTS AND NOT (PHANTOMDB_CRYPTO OR PHANTOMDB_SQL))
    message(FATAL_ERROR "The tests need phantomdb::crypto, and so OpenSSL. ${advice} Or say -DPHANTOMDB_TESTS=OFF.")
endif()
if(PHANTOMDB_TESTS AND PHANTOMDB_SQL AND NOT (PHANTOMDB_TOOLS AND PHANTOMDB_CLIENT))
    message(FATAL_ERROR "The tests of SQL need the tools and the client. Turn both on, or say -DPHANTOMDB_TESTS=OFF.")
endif()

set(sql_dependencies PkgConfig::phantomdb_crypt PgQuery::PgQuery Boost::json OpenSSL::Crypto OpenSSL::SSL ICU::i18n ICU::uc fmt::fmt
                     Stemmer::Stemmer spdlog::spdlog PkgConfig::phantomdb_zlib PkgConfig::phantomdb_zip PkgConfig::phantomdb_expat
                     PkgConfig::phantomdb_snappy PkgConfig::phantomdb_brotli PkgConfig::phantomdb_sqlite)
