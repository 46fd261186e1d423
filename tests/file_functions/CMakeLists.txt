add_server_suites(default queries)
