# Builds libpq and libpg_query.

select_package(postgresql-15)
string(APPEND source /src)
set(build "${generated}/libpq")
configure_file(libpq/pg_config.h.in "${build}/pg_config.h")
write_if_changed("${build}/pg_config_os.h" "#include <port/win32.h>\n")
write_if_changed("${build}/pg_config_paths.h" "#define SYSCONFDIR \"C:/Program Files/PostgreSQL/${major}/etc\"\n")
write_if_changed("${prefix}/include/pg_config_ext.h" "#define PG_INT64_TYPE long long int\n")
set(common base64 cryptohash_openssl encnames hmac_openssl ip link-canary md5_common saslprep scram-common string
           unicode_norm wchar)
set(port chklocale dirmod explicit_bzero getaddrinfo getpeereid inet_aton inet_net_ntop noblock open
         pg_strong_random pgsleep pgstrcasecmp snprintf strerror strlcpy timingsafe_bcmp win32common win32error
         win32ntdll win32setlocale win32stat)
list(TRANSFORM common REPLACE ".+" "common/\\0.c")
list(TRANSFORM port REPLACE ".+" "port/\\0.c")
# The default code model reaches variables through .refptr sections, which the linker would merge with those of
# libpg_query even after the variables are renamed.
static_library(pq interfaces/libpq/*.c ${common} ${port} EXCLUDE "gssapi|legacy-pqsignal"
               INCLUDE "${build}" include include/port/win32 port DEFINE FRONTEND ${lean_windows}
               OPTIONS -fno-strict-aliasing -fwrapv -mcmodel=small)
add_dependencies(pq openssl_headers)
add_custom_command(TARGET pq POST_BUILD VERBATIM
    COMMAND ${CMAKE_COMMAND} -DARCHIVE=$<TARGET_FILE:pq> "-DEXPORTS=${source}/interfaces/libpq/exports.txt"
            -DNM=${CMAKE_NM} -DOBJCOPY=${CMAKE_OBJCOPY} -P "${PROJECT_SOURCE_DIR}/libpq/rename_symbols.cmake")
install_headers(interfaces/libpq/libpq-fe.h interfaces/libpq/libpq-events.h include/postgres_ext.h)
install_pkg_config(libpq "-lpq ${openssl_libraries} -lsecur32 -lshell32")

# libpg_query 15 lacks PostgreSQL's Windows port. The parser hardly uses the operating system, so it is compiled as
# for Unix, with empty files for the missing system headers.
set(source "${SOURCES}/libpg-query")
set(build "${generated}/pg_query")
foreach(header arpa/inet netdb netinet/in netinet/tcp poll sys/mman sys/resource sys/select sys/socket sys/un sys/wait)
    write_if_changed("${build}/${header}.h" "")
endforeach()
configure_file(pg_query/pg_config_os.h "${source}/src/postgres/include/pg_config_os.h" COPYONLY)
edit_source(src/postgres/include/pg_config_ext.h "TYPE long int" "TYPE long long int")
edit_source(src/postgres/include/pg_config.h "TYPE long int" "TYPE long long int")
edit_source(src/postgres/src_port_pgsleep.c "(void) select(0, NULL, NULL, NULL, &delay)" "(void) usleep(microsec)")
# The count of FETCH ALL must be the same in the parse tree as on systems with a 64-bit long.
edit_source(src/postgres/include/nodes/parsenodes.h "FETCH_ALL\tLONG_MAX" "FETCH_ALL\tLLONG_MAX")
edit_source(src/postgres/include/nodes/parsenodes.h "long\t\thowMany" "int64\t\thowMany")
edit_source(src/postgres/include/plpgsql.h "long\t\thow_many" "int64\t\thow_many")
foreach(writer outfuncs_json json_plpgsql)
    edit_source(src/pg_query_${writer}.c [[%ld,", node]] [[%lld,", (long long) node]])
endforeach()
# Deparsing, fingerprints and normalization are left out because PhantomDB does not call them.
static_library(pg_query src/*.c src/postgres/src_*.c vendor/*/*.c protobuf/*.c
               EXCLUDE "_defs|_conds|json_helper|deparse|readfuncs|fingerprint|normalize|xxhash"
               INCLUDE . vendor src/postgres/include "${build}" OPTIONS -UWIN32 -fno-strict-aliasing -fwrapv)
install_headers(pg_query.h)
file(COPY "${source}/protobuf/pg_query.proto" DESTINATION "${prefix}/include/pg_query")
file(READ "${source}/LICENSE" license)
run(sed "/\\*\\//q" vendor/protobuf-c/protobuf-c.h)
file(READ "${SOURCES}/postgresql-15/COPYRIGHT" postgresql_license)
write_if_changed("${prefix}/share/licenses/libpg-query/copyright" "${license}\n${postgresql_license}\n${output}")
