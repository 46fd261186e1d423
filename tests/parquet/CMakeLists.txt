# parquet.reading, .writing, .unusual_files   The shell reads and writes Parquet files, with pyarrow as the oracle.
# parquet.fuzzing                             The reader gets mutated files; `fuzzing.py BUILD --cases N` runs longer.
# The tests install pyarrow, and are skipped if they cannot.
add_executable(parquet_fuzz fuzz/main.cpp)
target_link_libraries(parquet_fuzz PRIVATE phantomdb_sql phantomdb_strict)

add_server_suites(default reading writing unusual_files)
add_script_suite(parquet.fuzzing default fuzzing.py NEEDS phantomsql parquet_fuzz)
