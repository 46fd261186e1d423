# exported_facts.plans    A header from `phantomsql --facts` compiles and changes plans.
add_suite(exported_facts.plans default NEEDS phantomsql
          COMMAND ${CMAKE_COMMAND} -DPHANTOMSQL=$<TARGET_FILE:phantomsql> -DCOMPILER=${CMAKE_CXX_COMPILER}
                  -DINCLUDE=${PROJECT_SOURCE_DIR}/include -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/run -P ${CMAKE_CURRENT_SOURCE_DIR}/check.cmake)
