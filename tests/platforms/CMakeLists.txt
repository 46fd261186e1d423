# platforms.without_apt   tools/bootstrap names what is missing, and calls Homebrew on macOS.
if(TARGET phantomd)
    add_script_suite(platforms.without_apt default without_apt.py ARGUMENTS NEEDS)
endif()

# platforms.apt_locks     The scripts wait while another process holds a lock of apt.
add_script_suite(platforms.apt_locks default apt_locks.py ARGUMENTS NEEDS)

# platforms.windows_engine, .macos_engine   The engine compiles for these systems. They are skipped without mingw-w64, and where pip
#                                           cannot install zig.
foreach(system windows macos)
    add_script_suite(platforms.${system}_engine long ${system}.py ARGUMENTS short "${PROJECT_BINARY_DIR}/platforms" NEEDS)
endforeach()

# The checks of tools/platforms install their own toolchains: docs/start/platforms.md.
foreach(check windows windows_programs macos arm64 conda workflow)
    add_suite(platforms.${check} long LOCK build TIMEOUT 3600 COMMAND "${PROJECT_SOURCE_DIR}/tools/platforms" ${check})
endforeach()
