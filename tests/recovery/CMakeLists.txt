# recovery.backups   incremental backups, the archive of the log and restores to a time, with real servers that are killed.
add_test(NAME recovery.backups COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/backups.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(recovery.backups PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

# recovery.two_phase   prepared transactions across kills, backups and changes of the leader.
add_test(NAME recovery.two_phase COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/two_phase.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(recovery.two_phase PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

# recovery.sagas   sagas in SQL: their rules and rights, and servers and leaders that are killed in every step.
add_test(NAME recovery.sagas COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/sagas.py" "${PROJECT_BINARY_DIR}")
set_tests_properties(recovery.sagas PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)

if(NOT PHANTOMDB_SANITIZE)  # a sanitizer has to be the first library of its process
    add_test(NAME recovery.outcomes
             COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/outcomes.py" $<TARGET_FILE:phantomd> $<TARGET_FILE:stalling_disk>)
    set_tests_properties(recovery.outcomes PROPERTIES TIMEOUT 120 SKIP_RETURN_CODE 77)
endif()
