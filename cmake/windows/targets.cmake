# Adds what the libraries and programs need on Windows.

target_compile_options(phantomdb_engine PUBLIC -Wa,-mbig-obj)  # Templates need more than 65,536 sections.
target_sources(phantomdb_engine PRIVATE "${CMAKE_CURRENT_LIST_DIR}/system_math.cpp")
target_compile_definitions(phantomdb_strict INTERFACE WIN32_LEAN_AND_MEAN NOGDI _FILE_OFFSET_BITS=64)

if(TARGET phantomdb_sql)
    target_compile_definitions(phantomdb_engine PRIVATE PHANTOMDB_HAS_ICU)  # env/character_classes.hpp uses it.
    target_link_libraries(phantomdb_engine PUBLIC ICU::uc)
    target_link_libraries(phantomdb_sql PUBLIC ws2_32 mswsock)
    target_link_options(phantomdb_sql INTERFACE LINKER:--stack,8388608)  # Statements can nest as deeply as on Linux.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)  # utf8_paths.cpp has the reason.
        set(decoder _ZNKSt7codecvtIwciE5do_inERiPKcS3_RS3_PwS5_RS5_)
        target_sources(phantomdb_sql PRIVATE "${CMAKE_CURRENT_LIST_DIR}/utf8_paths.cpp")
        set_source_files_properties("${CMAKE_CURRENT_LIST_DIR}/utf8_paths.cpp" PROPERTIES
                                    COMPILE_DEFINITIONS "PHANTOMDB_DECODER_SYMBOL=\"__wrap_${decoder}\"")
        target_link_options(phantomdb_sql INTERFACE LINKER:--wrap=${decoder},--undefined=__wrap_${decoder})
    endif()
endif()

if(TARGET phantomd)
    enable_language(RC)
    foreach(program phantomd phantomsql)
        target_sources(${program} PRIVATE "${CMAKE_CURRENT_LIST_DIR}/program.rc")
    endforeach()
endif()
