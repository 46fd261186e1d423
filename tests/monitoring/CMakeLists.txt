# monitoring.views   what docs/operations/monitoring.md promises, asked of servers through psycopg. Skipped where that cannot be installed.
add_script_suite(monitoring.views default run.py)
