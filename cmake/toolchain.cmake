# How this project's own code is compiled. Nothing here reaches those who use the installed package.

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12)
    message(FATAL_ERROR "phantomdb needs g++ 12 or newer, this one is ${CMAKE_CXX_COMPILER_VERSION}")
elseif(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "phantomdb needs clang 16 or newer, this one is ${CMAKE_CXX_COMPILER_VERSION}")
endif()

if(PROJECT_IS_TOP_LEVEL)  # Within another project, that one chooses.
    set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

    find_program(CCACHE ccache)
    if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)  # The development build replaces this launcher.
        # With a base folder, ccache makes paths relative, so clones share their objects. In depend mode it compares whole files and
        # never the preprocessor's output, which lacks the macros. That makes it safe for the precompiled headers of g++. Those of clang
        # record the times of files, and are not cached.
        set(settings "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_DEPEND=1)
        if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
            list(APPEND settings CCACHE_SLOPPINESS=pch_defines,time_macros)
        endif()
        set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env ${settings} ${CCACHE})
        add_compile_options("-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")  # Otherwise __FILE__ would name the clone that compiled first.
    endif()

    # g++ collects garbage from 256 MB on, which takes a tenth of its time, and then lets its heap double. With these parameters it
    # begins at about 1 GB and lets the heap grow by 30 %, to fit in the 1.5 GB that tools/build_jobs allows for a process.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        add_compile_options(--param=ggc-min-heapsize=750000 --param=ggc-min-expand=30)
    endif()

    find_program(MOLD mold)
    find_program(LLD NAMES ld.lld ld.lld-19 ld.lld-18 ld.lld-17 ld.lld-16)
    if(APPLE OR WIN32 OR CMAKE_CROSSCOMPILING OR DEFINED ENV{PHANTOMDB_CONDA})
        # These keep the compiler's own linker.
    elseif(MOLD)
        add_link_options(-fuse-ld=mold)
    elseif(LLD AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
        add_link_options(--ld-path=${LLD})
    endif()
endif()

add_library(phantomdb_strict INTERFACE)
set(strict_warnings -Wall -Wextra -Wpedantic -Wshadow)
option(PHANTOMDB_WERROR "Make warnings errors" ${PROJECT_IS_TOP_LEVEL})  # a newer compiler's warning must not stop a user
if(PHANTOMDB_WERROR)
    list(APPEND strict_warnings -Werror)
endif()
target_compile_options(phantomdb_strict INTERFACE ${strict_warnings})
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ sees overruns in inlined std::string and std::vector that are not there.
    target_compile_options(phantomdb_strict INTERFACE -Wno-restrict -Wno-stringop-overflow -Wno-stringop-overread
                           -Wno-array-bounds -Wno-maybe-uninitialized)
    # Where files are joined, g++ takes them for headers, and the names of one would hide those of another that stands before it.
    target_compile_options(phantomdb_strict INTERFACE
                           "$<$<BOOL:$<TARGET_PROPERTY:PHANTOMDB_JOINS_FILES>>:-Wno-shadow;-Wno-subobject-linkage>")
    if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
        target_compile_options(phantomdb_strict INTERFACE -Wno-dangling-reference)
    endif()
    if(PHANTOMDB_SANITIZE MATCHES "thread")  # fences inside Asio, beside which there are locks
        target_compile_options(phantomdb_strict INTERFACE -Wno-tsan)
    endif()
endif()

if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")  # Fused operations would round differently from x86-64.
    target_compile_options(phantomdb_strict INTERFACE -ffp-contract=off)
endif()

if(PHANTOMDB_SANITIZE)
    add_compile_options(-fsanitize=${PHANTOMDB_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
    add_link_options(-fsanitize=${PHANTOMDB_SANITIZE})
    # Tests ask for the macros that g++ defines.
    if(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND PHANTOMDB_SANITIZE MATCHES "address")
        add_compile_definitions(__SANITIZE_ADDRESS__=1)
    elseif(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND PHANTOMDB_SANITIZE MATCHES "thread")
        add_compile_definitions(__SANITIZE_THREAD__=1)
        # The static runtime's operator new would replace the one by which phantomd limits its memory. The shared runtime's does not.
        execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-resource-dir OUTPUT_VARIABLE resources OUTPUT_STRIP_TRAILING_WHITESPACE)
        add_link_options(-shared-libsan LINKER:-rpath,${resources}/lib/linux)
    endif()
endif()
