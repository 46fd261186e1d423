# platforms.windows, platforms.macos   The engine compiles for these systems. tools/platforms is the long form: docs/start/platforms.md.
#                                      Skipped without mingw-w64, and where pip cannot install zig.
# They run with PHANTOMDB_LONG_TESTS, and after a change of the engine, of the page or of these checks.
file(GLOB engine_parts RELATIVE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/include/phantomdb/*")
list(FILTER engine_parts EXCLUDE REGEX "/(cluster|debugger|server|sql|testing)(\\..pp)?$")
is_due(due ${engine_parts} docs/start/platforms.md tests/platforms/)
foreach(system windows macos)
    if(NOT due)
        add_skipped_test(platforms.${system})
        continue()
    endif()
    add_test(NAME platforms.${system}
             COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${system}.py" short "${PROJECT_BINARY_DIR}/platforms")
    set_tests_properties(platforms.${system} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()

# platforms.without_apt   tools/bootstrap names what is missing, and calls Homebrew on macOS.
if(TARGET phantomd)
    add_test(NAME platforms.without_apt COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/without_apt.py")
endif()
