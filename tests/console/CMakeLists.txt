# Each is skipped where the machine lacks what it needs: Node, Chromium, Prometheus.
# console.fresh        console/ passes its type checker and linter, and console/dist is what it builds to, within its budget
# console.http         the routes, who is refused, draining, handing over
# console.prometheus   the rules and the dashboard of deploy/observability, with a Prometheus that scrapes three nodes
# console.browser      every page in headless Chromium; screenshots go to console/screenshots in the build folder
foreach(name fresh http prometheus browser)
    add_test(NAME console.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" ${name} "${PROJECT_BINARY_DIR}")
    set_tests_properties(console.${name} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77 RESOURCE_LOCK console)
endforeach()
