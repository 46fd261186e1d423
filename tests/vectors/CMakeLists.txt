# These tests run vectors and models on real servers. The docstring of each file says what it covers.
add_server_suites(default values indexes clients models TIMEOUT 900)
if(PHANTOMDB_EXAMPLES)
    add_script_suite(vectors.minilm default minilm.py NEEDS phantomd phantomsql hybrid_search TIMEOUT 900
                     ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication")
endif()
