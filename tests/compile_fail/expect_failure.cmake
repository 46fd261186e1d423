# Compiles SOURCE with COMPILER twice: with PHANTOMDB_CONTROL it must succeed, without it fail, and the first error has to say the
# expected sentence: it is the only line that many see. After `expect alone:` there is no other error. After `expect warning:` the
# program compiles even with -Werror, and a warning has the sentence.

file(STRINGS "${SOURCE}" first_line LIMIT_COUNT 1)
if(NOT first_line MATCHES "^// expect( alone| warning|): (.+)$")
    message(FATAL_ERROR "the first line of ${SOURCE} is not '// expect: <sentence>'")
endif()
set(kind "${CMAKE_MATCH_1}")
string(REPLACE "\\;" ";" sentence "${CMAKE_MATCH_2}")  # file(STRINGS) marks semicolons
set(command ${COMPILER} -std=c++20 -fsyntax-only -I${INCLUDE} -include ${PRECOMPILED})
set(ENV{LC_ALL} C)
if(kind STREQUAL " warning")  # Without the precompiled header, in which g++ forgets pragmas.
    set(command ${COMPILER} -std=c++20 -fsyntax-only -I${INCLUDE} -Werror)
endif()

execute_process(COMMAND ${command} -DPHANTOMDB_CONTROL ${SOURCE} RESULT_VARIABLE result ERROR_VARIABLE errors OUTPUT_QUIET)
if(NOT result EQUAL 0 OR (kind STREQUAL " warning" AND errors))
    message("${errors}")
    message(FATAL_ERROR "with PHANTOMDB_CONTROL this must compile, but does not")
endif()

execute_process(COMMAND ${command} ${SOURCE} RESULT_VARIABLE result ERROR_VARIABLE errors OUTPUT_QUIET)
if(kind STREQUAL " warning")
    string(REPLACE "\", \"" "" errors "${errors}")
    string(FIND "${errors}" "${sentence}" place)
    if(NOT result EQUAL 0 OR place EQUAL -1)
        message(FATAL_ERROR "${errors}\nthis must compile, with the warning: ${sentence}")
    endif()
    return()
endif()
if(result EQUAL 0)
    message(FATAL_ERROR "this compiles, but must fail with: ${sentence}")
endif()
# Clang shows a sentence that was made inside the compiler in lines, as adjacent strings.
string(REPLACE "\", \"" "" errors "${errors}")
string(REGEX MATCH "error: [^\n]*" first_error "${errors}")
string(FIND "${first_error}" "${sentence}" place)
if(place EQUAL -1)
    message("${errors}")
    message(FATAL_ERROR "the first error is not the sentence: ${sentence}")
endif()
string(REGEX MATCHALL ": error: " marks "${errors}")
if(kind STREQUAL " alone" AND NOT marks STREQUAL ": error: ")
    message(FATAL_ERROR "${errors}\nthere is more than one error")
endif()
string(LENGTH "${errors}" length)
message("fails as expected, in ${length} characters: ${sentence}")
