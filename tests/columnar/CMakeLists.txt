add_server_suites(default indexes parallel queries tables TIMEOUT 900)
