# These tests use small limits. `tools/bench large` uses gigabytes of data.
add_server_suites(default operators transactions index_builds large_values new_tables TIMEOUT 900)
