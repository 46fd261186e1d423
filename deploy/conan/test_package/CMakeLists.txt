cmake_minimum_required(VERSION 3.25)
project(uses_phantomdb LANGUAGES CXX)
find_package(phantomdb REQUIRED)
add_executable(uses_phantomdb main.cpp)
target_link_libraries(uses_phantomdb PRIVATE phantomdb::phantomdb)
set_target_properties(uses_phantomdb PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # one file gains nothing
