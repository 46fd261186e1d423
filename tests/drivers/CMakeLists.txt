# drivers.<folder>      A driver, installed by the tools of its own language, at work on phantomd. Skipped where those are missing.
file(GLOB drivers CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *)
foreach(driver IN LISTS drivers)
    if(NOT IS_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/${driver}" OR driver STREQUAL "__pycache__")
        continue()
    endif()
    add_script_suite(drivers.${driver} default run.py ARGUMENTS ${driver} "${PROJECT_BINARY_DIR}")
endforeach()
