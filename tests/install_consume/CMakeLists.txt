# Installs into an empty folder and builds a separate project against each part of it.

set(parts core)
set(flags "")
if(PHANTOMDB_SANITIZE)
    set(flags -fsanitize=${PHANTOMDB_SANITIZE})
endif()
if(TARGET phantomdb_sql)
    list(APPEND parts client sql)
endif()
foreach(part IN LISTS parts)
    add_suite(install_consume.${part} default NEEDS ${installed_targets}
              COMMAND ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR} -DPROJECT=${CMAKE_CURRENT_SOURCE_DIR}/${part}
                      -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/${part} -DCOMPILER=${CMAKE_CXX_COMPILER} "-DFLAGS=${flags}"
                      -P ${CMAKE_CURRENT_SOURCE_DIR}/consume.cmake)
endforeach()
