# Each is skipped where the machine lacks what it needs: Node, Chromium, Prometheus.
# console.fresh        console/ passes its type checker and linter, and console/dist is what it builds to, within its budget
# console.http         the routes, who is refused, draining, handing over
# console.prometheus   the rules and the dashboard of deploy/observability, with a Prometheus that scrapes three nodes
# console.browser      the pages in headless Chromium; screenshots go to console/screenshots in the build folder
# console.data-tools   results, exports, cell editors, table forms and imports, in Chromium
# console.operations   the pages about a sharded cluster, sagas, replication and roles, in Chromium
# console.outages      the outage banner and the stop checks, in Chromium with mocked system views
foreach(name fresh http prometheus browser data-tools operations outages)
    add_script_suite(console.${name} default run.py ARGUMENTS ${name} "${PROJECT_BINARY_DIR}" LOCK console COST 800)
endforeach()
