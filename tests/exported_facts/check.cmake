# Exports the facts of a database, and compiles a program whose plans depend on them.
# Takes PHANTOMSQL, COMPILER, INCLUDE and FOLDER, where it works.
file(REMOVE_RECURSE "${FOLDER}")
file(MAKE_DIRECTORY "${FOLDER}")
execute_process(COMMAND "${PHANTOMSQL}" "${FOLDER}/database" -q --stop-on-error -f "${CMAKE_CURRENT_LIST_DIR}/tables.sql"
                COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND "${PHANTOMSQL}" "${FOLDER}/database" --facts OUTPUT_FILE "${FOLDER}/production.hpp"
                COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND "${COMPILER}" -std=c++20 -fsyntax-only -Wall -Wextra -Werror -I "${INCLUDE}" -I "${FOLDER}"
                        "${CMAKE_CURRENT_LIST_DIR}/program/plans.cpp"
                COMMAND_ERROR_IS_FATAL ANY)
