# documents.server    collections through psql: scripts, MongoDB's recorded results, indexes beside scans, competing clients, a dump.
#                     Skipped without PostgreSQL 15's programs.
# documents.mongodb   random filters, updates and pipelines beside MongoDB. Skipped unless a mongod is on the PATH.
add_script_suite(documents.server default run.py)
add_suite(documents.mongodb long NEEDS phantomd TIMEOUT 3600
          COMMAND sh -c "mongod=$(command -v mongod) && exec \"$@\" \"$mongod\" || echo 'skipped: mongod is not installed' && exit 77" sh
                  "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_SOURCE_DIR}/compare_mongodb.py" "${PROJECT_BINARY_DIR}")
