# Toolchain: clang 19, which the project is tested with, or else the newest clang from version 16 on. Without one, CMake chooses.
find_program(clang_path NAMES clang++-19 clang++-22 clang++-21 clang++-20 clang++-18 clang++-17 clang++-16)
if(clang_path)
    set(CMAKE_CXX_COMPILER "${clang_path}" CACHE FILEPATH "The C++ compiler")
endif()
