# dumps.round_trip   pg_dump, pg_dumpall, pg_restore and psql's \d commands, on phantomd as on PostgreSQL 15. Skipped without that.
add_server_suites(default round_trip)
