# dumps.round_trip   pg_dump, pg_dumpall, pg_restore and psql's \d commands, on phantomd as on PostgreSQL 15. Skipped without that.
add_test(NAME dumps.round_trip COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/round_trip.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(dumps.round_trip PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
