# These tests cover what the scripts of tests/sql cannot say about the built-in names and types.
add_server_suites(default names origins transaction_status xml_input)
