# Registers tests with ctest, and records the targets that each needs, so that tools/test builds only those.

set(PHANTOMDB_TIME_FACTOR 1 CACHE STRING "Multiplies the time limits of tests, for slow machines and sanitizers")

# tools/test builds these before it starts ctest. The test build.programs builds the other targets while the first tests run.
set(first_targets phantomd phantomsql stalling_disk faulty_host test_sql)
set(needs_file "${PROJECT_BINARY_DIR}/test_needs.txt")
file(WRITE "${needs_file}" "")
add_custom_target(test_programs)  # Builds what the quick and default tiers need.

# add_suite(<name> <quick|default|long> COMMAND <word>... [NEEDS <target>...] [TIMEOUT <seconds>] [ENVIRONMENT <name=value>...]
#           [LOCK <resource>] [COST <seconds>])
#
# The tier is the test's only label. NEEDS lists the targets that the test runs. Tests with the same LOCK never run together, and
# those with a high COST start first. The status 77 means that the test was skipped.
function(add_suite name tier)
    cmake_parse_arguments(PARSE_ARGV 2 suite "" "TIMEOUT;LOCK;COST" "COMMAND;NEEDS;ENVIRONMENT")
    if(NOT tier MATCHES "^(quick|default|long)$" OR suite_UNPARSED_ARGUMENTS)
        message(FATAL_ERROR "add_suite(${name} ${tier} ${suite_UNPARSED_ARGUMENTS}) has no valid tier, or an unknown argument")
    endif()
    if(NOT suite_TIMEOUT)
        set(suite_TIMEOUT 600)
    endif()
    math(EXPR suite_TIMEOUT "${suite_TIMEOUT} * ${PHANTOMDB_TIME_FACTOR}")
    list(APPEND suite_ENVIRONMENT PHANTOMDB_TIME_FACTOR=${PHANTOMDB_TIME_FACTOR})
    list(APPEND suite_ENVIRONMENT "PYTHONPYCACHEPREFIX=${PROJECT_BINARY_DIR}/bytecode" PYTHONDONTWRITEBYTECODE=)
    if(PHANTOMDB_SANITIZE)  # Each process writes its reports to a file, because tests hide the output of servers and kill them.
        set(log "log_path=${PROJECT_BINARY_DIR}/sanitizer_reports/${name}")
        list(APPEND suite_ENVIRONMENT "ASAN_OPTIONS=${log}:strict_string_checks=1:detect_stack_use_after_return=1"
             "UBSAN_OPTIONS=${log}:print_stacktrace=1" "TSAN_OPTIONS=${log}:detect_deadlocks=0")
    endif()
    if(PHANTOMDB_LONG_TESTS)
        math(EXPR suite_TIMEOUT "${suite_TIMEOUT} * 4")
        list(APPEND suite_ENVIRONMENT PHANTOMDB_LONG_TESTS=1)
    endif()
    add_test(NAME ${name}
             COMMAND "${PROJECT_SOURCE_DIR}/cmake/development/timed" "${PROJECT_BINARY_DIR}/times.tsv" test ${name} ${suite_COMMAND})
    set_tests_properties(${name} PROPERTIES LABELS ${tier} TIMEOUT ${suite_TIMEOUT} SKIP_RETURN_CODE 77 ENVIRONMENT "${suite_ENVIRONMENT}")
    if(suite_LOCK)
        set_tests_properties(${name} PROPERTIES RESOURCE_LOCK ${suite_LOCK})
    endif()
    if(suite_COST)
        set_tests_properties(${name} PROPERTIES COST ${suite_COST})
    endif()
    if(suite_NEEDS AND NOT tier STREQUAL "long")
        add_dependencies(test_programs ${suite_NEEDS})
    endif()
    list(JOIN suite_NEEDS " " needs)
    file(APPEND "${needs_file}" "${name} ${needs}\n")
    list(REMOVE_ITEM suite_NEEDS ${first_targets})
    if(suite_NEEDS)
        set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED programs)
    endif()
endfunction()

# add_script_suite(<name> <tier> <script> [ARGUMENTS <word>...] <the options of add_suite>)
#
# Runs a Python script of the current folder. By default, its argument is the build folder, and it needs both programs and
# the library that stalls their disks.
function(add_script_suite name tier script)
    cmake_parse_arguments(PARSE_ARGV 3 script "" "TIMEOUT;LOCK;COST" "ARGUMENTS;NEEDS;ENVIRONMENT")
    if(NOT script_ARGUMENTS AND NOT "ARGUMENTS" IN_LIST script_KEYWORDS_MISSING_VALUES)
        set(script_ARGUMENTS "${PROJECT_BINARY_DIR}")
    endif()
    if(NOT script_NEEDS AND NOT "NEEDS" IN_LIST script_KEYWORDS_MISSING_VALUES)
        set(script_NEEDS phantomd phantomsql stalling_disk faulty_host)
    endif()
    foreach(option TIMEOUT LOCK COST ENVIRONMENT NEEDS)
        if(script_${option})
            list(APPEND script_UNPARSED_ARGUMENTS ${option} ${script_${option}})
        endif()
    endforeach()
    cmake_path(ABSOLUTE_PATH script NORMALIZE)
    add_suite(${name} ${tier} ${script_UNPARSED_ARGUMENTS} COMMAND "${Python3_EXECUTABLE}" "${script}" ${script_ARGUMENTS})
endfunction()

# add_server_suites(<tier> <stem>... [TIMEOUT <seconds>])
#
# Registers the scripts <stem>.py as <folder>.<stem>. They can import tests/replication/stage.py.
function(add_server_suites tier)
    cmake_parse_arguments(PARSE_ARGV 1 suites "" "TIMEOUT" "")
    cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME folder)
    foreach(stem IN LISTS suites_UNPARSED_ARGUMENTS)
        add_script_suite(${folder}.${stem} ${tier} ${stem}.py TIMEOUT ${suites_TIMEOUT}
                         ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
    endforeach()
endfunction()

# Adds a test that builds `target`. If the target does not compile, the other tests still run. These tests start first and run at
# idle priority, so they use the time in which other tests wait, and give way as soon as one of those wakes up.
function(add_build_suite name tier target)
    add_suite(${name} ${tier} LOCK build COST 1000 TIMEOUT 14400
              COMMAND chrt --idle 0 "${CMAKE_COMMAND}" --build "${PROJECT_BINARY_DIR}" --target ${target} -- -k 0)
endfunction()

# tools/test names the targets in the environment. Plain ctest builds the target test_programs.
add_test(NAME build.programs
         COMMAND sh -c "exec chrt --idle 0 \"$0\" --build \"$1\" --target \${PHANTOMDB_TARGETS:-test_programs} -- -k 0" "${CMAKE_COMMAND}"
                 "${PROJECT_BINARY_DIR}")
set_tests_properties(build.programs PROPERTIES FIXTURES_SETUP programs RESOURCE_LOCK build COST 2000 TIMEOUT 14400)
