# The script tests/sql/large_objects.sql compares large objects with PostgreSQL's. This test covers what it cannot.
add_server_suites(default clients)
