# Finds what has changed lately, for the checks that are too slow to run after every change. It is read when the build is configured.

# The paths that are edited now, and then those of the last 20 commits. Without git or a history, the list is empty.
execute_process(COMMAND git diff HEAD --name-only --relative OUTPUT_VARIABLE edited ERROR_QUIET WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
execute_process(COMMAND git ls-files --others --exclude-standard OUTPUT_VARIABLE added ERROR_QUIET WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
execute_process(COMMAND git log -20 --format= --name-only --relative OUTPUT_VARIABLE committed ERROR_QUIET
                WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
string(REGEX MATCHALL "[^\n]+" recent_changes "${edited}${added}${committed}")
list(REMOVE_DUPLICATES recent_changes)

# Sets `result` to whether a slow check runs: with PHANTOMDB_LONG_TESTS, or if a changed path begins with one of the regular
# expressions that follow.
function(is_due result)
    list(JOIN ARGN "|" paths)
    list(FILTER recent_changes INCLUDE REGEX "^(${paths})")
    if(PHANTOMDB_LONG_TESTS OR recent_changes)
        set(${result} ON PARENT_SCOPE)
    else()
        set(${result} OFF PARENT_SCOPE)
    endif()
endfunction()

# Adds a test that only reports a skip, in place of a check that is not due.
function(add_skipped_test name)
    add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: nothing that it checks has changed lately; tools/test --long runs it")
    set_tests_properties(${name} PROPERTIES SKIP_REGULAR_EXPRESSION "^skipped: ")
endfunction()
