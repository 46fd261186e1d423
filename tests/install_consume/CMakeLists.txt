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
    if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
        add_test(NAME install_consume.${part}
                 COMMAND ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR} -DPROJECT=${CMAKE_CURRENT_SOURCE_DIR}/${part}
                         -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/${part} -DCOMPILER=${CMAKE_CXX_COMPILER}
                         "-DFLAGS=${flags}"
                         -P ${CMAKE_CURRENT_SOURCE_DIR}/consume.cmake)
        set_tests_properties(install_consume.${part} PROPERTIES TIMEOUT 600 FIXTURES_REQUIRED programs)
    endif()
endforeach()
