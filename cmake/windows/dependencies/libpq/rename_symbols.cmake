# Adds a prefix to each global symbol of ARCHIVE that is not listed in EXPORTS. Without it, the internal functions of
# libpq would collide with those of libpg_query (pg_snprintf) and of winpthreads (pthread_mutex_lock).
cmake_minimum_required(VERSION 3.25)

execute_process(COMMAND "${NM}" --extern-only --defined-only --format=just-symbols "${ARCHIVE}"
                OUTPUT_VARIABLE symbols COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "[^\n]+" symbols "${symbols}")
file(STRINGS "${EXPORTS}" exports REGEX "^[A-Za-z]")
list(TRANSFORM exports REPLACE "[ \t].*" "")
list(REMOVE_ITEM exports pg_utf_mblen)  # libpg_query defines it too, and libpq-fe.h does not declare it.
list(REMOVE_ITEM symbols ${exports})
list(REMOVE_DUPLICATES symbols)
list(TRANSFORM symbols REPLACE ".+" "--redefine-sym=\\0=libpq_private_\\0")
execute_process(COMMAND "${OBJCOPY}" ${symbols} "${ARCHIVE}" COMMAND_ERROR_IS_FATAL ANY)
