# Two translation units that both include every header link into one program: nothing is defined twice.
# (.ipp files hold what is defined once on purpose and are not among them.)

set(all_headers "")
foreach(header IN LISTS headers)
    string(APPEND all_headers "#include <${header}>\n")
endforeach()
file(CONFIGURE OUTPUT unit.cpp CONTENT "${all_headers}")
file(CONFIGURE OUTPUT main.cpp CONTENT "int main() {}\n")

add_library(two_units_unit OBJECT EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/unit.cpp")
target_compile_options(two_units_unit PRIVATE -O0)
target_link_libraries(two_units_unit PUBLIC phantomdb $<TARGET_NAME_IF_EXISTS:phantomdb_sql> PRIVATE phantomdb_strict)
# The second unit is a copy of the first one's object file: compiling it again would take a minute and give the same.
add_custom_command(OUTPUT copy.o COMMAND ${CMAKE_COMMAND} -E copy $<TARGET_OBJECTS:two_units_unit> copy.o
                   DEPENDS two_units_unit $<TARGET_OBJECTS:two_units_unit>)

add_executable(two_units EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/main.cpp" "${CMAKE_CURRENT_BINARY_DIR}/copy.o")
set_target_properties(two_units PROPERTIES OUTPUT_NAME two_units_linked)  # a folder there has the target's name
target_link_libraries(two_units PRIVATE two_units_unit $<TARGET_NAME_IF_EXISTS:phantomdb_client>)
add_build_suite(two_units.link default two_units)
