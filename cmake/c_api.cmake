# libphantomdb, the shared library of the C API (docs/reference/c-api.md). It contains the engine, and exports only phantomdb.h.

file(GLOB c_api_sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tools/libphantomdb/*.cpp")
set(c_api_exports "${PROJECT_SOURCE_DIR}/tools/libphantomdb/exports.map")

add_library(phantomdb_c SHARED ${c_api_sources})
add_library(phantomdb::c ALIAS phantomdb_c)
set_target_properties(phantomdb_c PROPERTIES OUTPUT_NAME phantomdb EXPORT_NAME c SOVERSION 0 DISABLE_PRECOMPILE_HEADERS ON
                                             LINK_DEPENDS "${c_api_exports}")
target_include_directories(phantomdb_c INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
                                                 "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
target_link_libraries(phantomdb_c PRIVATE $<BUILD_INTERFACE:phantomdb_sql> $<BUILD_INTERFACE:phantomdb_strict>)
target_compile_options(phantomdb_c PRIVATE -fno-semantic-interposition)
# The library is never unloaded, because threads that have used it run its code when they end.
target_link_options(phantomdb_c PRIVATE "LINKER:--version-script=${c_api_exports}" LINKER:--as-needed LINKER:-z,nodelete)
