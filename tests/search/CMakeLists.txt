# These tests run indexes and text search on real servers. The docstring of each file says what it covers.
add_server_suites(default btree_plans exclusion function_indexes older_names packing random_predicates ranking text_dictionaries
                  text_parser)
