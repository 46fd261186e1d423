# recovery.backups     incremental backups, the archive of the log and restores to a time, with real servers that are killed.
# recovery.two_phase   prepared transactions across kills, backups and changes of the leader.
# recovery.sagas       sagas in SQL: their rules and rights, and servers and leaders that are killed in every step.
add_server_suites(default backups two_phase sagas)

if(NOT PHANTOMDB_SANITIZE)  # a sanitizer has to be the first library of its process
    add_script_suite(recovery.outcomes default outcomes.py ARGUMENTS $<TARGET_FILE:phantomd> $<TARGET_FILE:stalling_disk>
                     NEEDS phantomd stalling_disk TIMEOUT 120)
endif()
