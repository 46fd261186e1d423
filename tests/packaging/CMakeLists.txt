# The quick checks of run.py; tools/try_installs runs the long ones, too.
#     packaging.service   what supervisors see of phantomd: notifications, --ping, the first password
#     packaging.parent    a project that takes PhantomDB in keeps its settings, and compiles only what it links
#     packaging.files     the deb and the tgz of the server; with PHANTOMDB_LONG_TESTS, and after a change of how they are made
#     packaging.scripts   shellcheck; versions that are written down twice
#     packaging.chart     the Helm chart's pods and jobs, as processes
set(checks service parent scripts chart)
is_due(due CMakeLists.txt LICENSE cmake/ console/dist/assets/licences deploy/debian/ deploy/systemd/ tests/packaging/ tools/bootstrap
       tools/build_pg_query include/phantomdb/base/config.hpp)
if(due)
    list(APPEND checks files)
else()
    add_skipped_test(packaging.files)
endif()
foreach(check IN LISTS checks)
    add_test(NAME packaging.${check} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/run.py" "${PROJECT_BINARY_DIR}" ${check})
    set_tests_properties(packaging.${check} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
if(due)
    set_tests_properties(packaging.files PROPERTIES FIXTURES_REQUIRED programs)
endif()
