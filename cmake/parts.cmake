# Settles which parts are built: PHANTOMDB_SQL and PHANTOMDB_TOOLS are ON or OFF afterwards, and their libraries are found.

include(dependencies)
set(advice "On Debian and Ubuntu, ${PROJECT_SOURCE_DIR}/tools/bootstrap --run installs them.")

phantomdb_find_dependencies(core missing)
if(missing)
    message(FATAL_ERROR "phantomdb needs: ${missing}. ${advice}")
endif()

foreach(part sql tools)
    string(TOUPPER PHANTOMDB_${part} switch)
    if(NOT PHANTOMDB_SQL OR NOT ${switch})  # the tools are made of the SQL library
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
if(PHANTOMDB_TESTS AND PHANTOMDB_SQL AND NOT PHANTOMDB_TOOLS)
    message(FATAL_ERROR "The tests of SQL start the tools. Say -DPHANTOMDB_TOOLS=ON or -DPHANTOMDB_TESTS=OFF.")
endif()

set(sql_dependencies PkgConfig::phantomdb_crypt PgQuery::PgQuery Boost::json OpenSSL::Crypto OpenSSL::SSL ICU::i18n ICU::uc fmt::fmt
                     spdlog::spdlog)
