# These tests run encryption, authentication and backups to object storage on real servers.
foreach(part IN ITEMS encryption authentication buckets)
    add_script_suite(security.${part} default ${part}.py TIMEOUT 1200
                     ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replication:${PROJECT_SOURCE_DIR}/tests/packaging")
endforeach()
