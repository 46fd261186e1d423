# recovery.backups   incremental backups, the archive of the log and restores to a time, with real servers that are killed.
add_test(NAME recovery.backups COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/backups.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(recovery.backups PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
