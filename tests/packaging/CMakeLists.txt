# packaging.service    what supervisors see of phantomd: notifications, --ping, the first password
# packaging.parent     a project that takes PhantomDB in keeps its settings, and compiles only what it links
# packaging.scripts    shellcheck; versions that are written down twice
# packaging.upgrade    when the Helm chart's upgrade job evicts a pod, with mocks
# packaging.chart      the Helm chart's pods and jobs, as processes
# packaging.files      the deb and the tgz of the server
# packaging.installs   tools/try_installs: every check of run.py, on a release build
foreach(check service parent scripts upgrade chart)
    add_script_suite(packaging.${check} default run.py ARGUMENTS "${PROJECT_BINARY_DIR}" ${check})
endforeach()
add_script_suite(packaging.files long run.py ARGUMENTS "${PROJECT_BINARY_DIR}" files NEEDS ${installed_targets})
add_suite(packaging.installs long LOCK build TIMEOUT 7200 COMMAND "${PROJECT_SOURCE_DIR}/tools/try_installs")
