# parquet.reading, .writing, .unusual_files   The shell reads and writes Parquet files, with pyarrow as the oracle.
# parquet.fuzzing                             The reader gets mutated files; `fuzzing.py BUILD --cases N` runs longer.
# The tests install pyarrow into the build folder, and are skipped if they cannot.
add_executable(parquet_fuzz fuzz/main.cpp)
target_link_libraries(parquet_fuzz PRIVATE phantomdb_sql phantomdb_strict)

foreach(subject reading writing unusual_files fuzzing)
    add_test(NAME parquet.${subject} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(parquet.${subject} PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
set_tests_properties(parquet.fuzzing PROPERTIES FIXTURES_REQUIRED programs)
