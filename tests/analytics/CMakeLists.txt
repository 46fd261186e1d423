# analytics.tpch_rewrites   TPC-H gives PostgreSQL's rows whichever rewrites are on.
# analytics.join_truth      The true rows and best orders that `tools/bench joins` judges by.
# Skipped where packages from PyPI or PostgreSQL are missing. Both install into one folder.
foreach(name tpch_rewrites join_truth)
    add_test(NAME analytics.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${name}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(analytics.${name} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77 RESOURCE_LOCK analytics_packages)
endforeach()
