# The scripts tests/sql/partition*.sql compare partitioned tables with PostgreSQL's. This test covers what they cannot.
add_server_suites(default like_one_table)
