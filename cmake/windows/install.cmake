# Installs the programs for Windows into one folder, with the time zones and the notices of all static libraries.

install(TARGETS phantomd phantomsql RUNTIME DESTINATION .)

set(PHANTOMDB_ZONEINFO /usr/share/zoneinfo CACHE PATH "The time zone files to install beside the programs")
file(GLOB_RECURSE zones RELATIVE "${PHANTOMDB_ZONEINFO}" "${PHANTOMDB_ZONEINFO}/*")
list(FILTER zones INCLUDE REGEX "^[A-Z]")  # The other names are tables, copies of all zones, and this machine's zone.
if(NOT zones)
    message(FATAL_ERROR "There are no time zones in ${PHANTOMDB_ZONEINFO}. Install tzdata, or set PHANTOMDB_ZONEINFO.")
endif()
foreach(zone IN LISTS zones)  # Many zones are symbolic links, which Windows would not unpack.
    configure_file("${PHANTOMDB_ZONEINFO}/${zone}" "${PROJECT_BINARY_DIR}/zoneinfo/${zone}" COPYONLY)
endforeach()
install(DIRECTORY "${PROJECT_BINARY_DIR}/zoneinfo" DESTINATION .)

write_third_party_notices("${PROJECT_BINARY_DIR}/third-party")
install(FILES LICENSE "${PROJECT_BINARY_DIR}/third-party" DESTINATION licenses)
install(DIRECTORY "${PHANTOMDB_WINDOWS_PREFIX}/share/licenses" DESTINATION .)
foreach(package mingw-w64-common gcc-mingw-w64-base)
    install(FILES /usr/share/doc/${package}/copyright DESTINATION licenses/${package})
endforeach()
install(DIRECTORY /usr/share/common-licenses DESTINATION licenses FILES_MATCHING REGEX "-[0-9.]+$")  # The notices cite these.
