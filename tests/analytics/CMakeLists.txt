# analytics.tpch_rewrites   TPC-H gives PostgreSQL's rows whichever rewrites are on.
# analytics.join_truth      The true rows and best orders that `tools/bench joins` judges by.
# analytics.tpch_shards, .tpch_groups   TPC-H gives a single server's rows on three nodes.
# Skipped where packages from PyPI or PostgreSQL are missing. All install into one folder.
foreach(name tpch_rewrites join_truth)
    add_script_suite(analytics.${name} default ${name}.py LOCK analytics_packages)
endforeach()
add_script_suite(analytics.tpch_shards long tpch_shards.py LOCK analytics_packages)
add_script_suite(analytics.tpch_groups long tpch_shards.py ARGUMENTS "${PROJECT_BINARY_DIR}" --groups LOCK analytics_packages)
