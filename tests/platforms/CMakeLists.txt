# platforms.windows, platforms.macos   The engine compiles for these systems. tools/platforms is the long form: docs/start/platforms.md.
#                                      Skipped without mingw-w64, and where pip cannot install zig.
foreach(system windows macos)
    add_test(NAME platforms.${system}
             COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${system}.py" short "${PROJECT_BINARY_DIR}/platforms")
    set_tests_properties(platforms.${system} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
