# phantomsql.imports, .scripts, .terminal, .administration, .inside, .several_files, .outputs, .dumps, .connections
#     The program as people use it. The *.cpp here are found by ../CMakeLists.txt.
foreach(subject imports scripts terminal administration inside several_files outputs dumps connections)
    add_test(NAME phantomsql.${subject} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py" "${PROJECT_BINARY_DIR}")
    set_tests_properties(phantomsql.${subject} PROPERTIES TIMEOUT 600)
endforeach()
