# sdk.<language>        An SDK packed, installed, linted and judged, with its ORMs. Skipped where the toolchain is missing or too old.
foreach(language IN ITEMS rust python go javascript)
    add_test(NAME sdk.${language}
             COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/test" ${language} --phantomd $<TARGET_FILE:phantomd> --cache "${PROJECT_BINARY_DIR}/sdk")
    set_tests_properties(sdk.${language} PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77 ENVIRONMENT "PYTHON=${Python3_EXECUTABLE}")
endforeach()
