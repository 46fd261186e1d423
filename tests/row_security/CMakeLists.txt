# The scripts tests/sql/row_security*.sql compare policies with PostgreSQL's. This test covers what they cannot.
add_server_suites(default hidden_rows)
