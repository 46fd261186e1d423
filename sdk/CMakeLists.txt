# sdk.<language>        An SDK packed, installed, linted and judged, with its ORMs. Skipped where the toolchain is missing or too old.
set(form --short)
if(PHANTOMDB_LONG_TESTS)
    set(form "")
endif()
foreach(language IN ITEMS rust python go javascript)
    add_suite(sdk.${language} default NEEDS phantomd COST 700 TIMEOUT 1200 ENVIRONMENT "PYTHON=${Python3_EXECUTABLE}"
              COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/test" ${language} ${form} --phantomd $<TARGET_FILE:phantomd>)
endforeach()
