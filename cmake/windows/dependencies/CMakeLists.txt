# Builds the third-party libraries for Windows. tools/windows_dependencies fetches the sources and runs this project.
#
# There is no install step: headers, package files and archives are written straight into the prefix. The target
# platform is fixed, so lists of files and definitions replace the libraries' own slow configure scripts.
cmake_minimum_required(VERSION 3.25)
project(phantomdb_windows_dependencies LANGUAGES C CXX)

set(SOURCES "" CACHE PATH "The folder with the unpacked sources, which this project edits in place")
set(OPENSSL_JOBS 1 CACHE STRING "The number of compilers that the Makefile of OpenSSL runs at once")
set(prefix "${PHANTOMDB_WINDOWS_PREFIX}")
set(generated "${PROJECT_BINARY_DIR}/generated")
file(MAKE_DIRECTORY "${prefix}/include" "${prefix}/lib" "${generated}")

set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY "${prefix}/lib")
set(CMAKE_CXX_STANDARD 20)
add_compile_options(-O1 "-ffile-prefix-map=${SOURCES}/="
                    $<$<COMPILE_LANGUAGE:C>:-Werror=implicit-function-declaration>)
add_compile_definitions(NDEBUG)
# Most of the time that windows.h takes to compile goes into x86intrin.h, which its include guard skips.
set(lean_windows WIN32_LEAN_AND_MEAN= _X86INTRIN_H_INCLUDED)
include_directories(SYSTEM "${prefix}/include")

include(functions.cmake)
include(cryptography.cmake)
include(cxx_libraries.cmake)
include(codecs.cmake)
include(file_formats.cmake)
include(postgresql.cmake)
include(text.cmake)

file(GLOB packages RELATIVE "${SOURCES}" "${SOURCES}/*")
list(REMOVE_ITEM packages libpg-query libxcrypt)
foreach(package IN LISTS packages)
    install_license(${package} "${SOURCES}/${package}/debian/copyright")
endforeach()
