# Builds OpenSSL and libxcrypt.

# OpenSSL reads its configuration and trusted certificates from `home`, which only administrators may write.
# It loads no modules or engines. The folders are passed to make because Configure rejects drive letters on Linux.
select_package(openssl)
set(home "C:/Program Files/Common Files/SSL")
set(build "${PROJECT_BINARY_DIR}/openssl")
set(omitted shared module dso engine legacy tests ui-console comp ssl3 dtls srp srtp cmp cms ct ts rfc3779 makedepend
            aria bf camellia cast idea md4 mdc2 rc2 rc4 seed sm2 sm3 sm4 whirlpool ec2m gost)
list(TRANSFORM omitted PREPEND no-)
file(MAKE_DIRECTORY "${build}")
add_custom_command(OUTPUT "${build}/headers.stamp" WORKING_DIRECTORY "${build}" VERBATIM
    COMMAND find . -name *.obj -delete
    COMMAND perl "${source}/Configure" mingw64 ${omitted}
            CC=${CMAKE_C_COMPILER} AR=${CMAKE_AR} RANLIB=${CMAKE_RANLIB} CFLAGS=-O1 > configure.log
    COMMAND make -s build_generated
    COMMAND ${CMAKE_COMMAND} -E copy_directory "${source}/include/openssl" include/openssl "${prefix}/include/openssl"
    COMMAND ${CMAKE_COMMAND} -E touch headers.stamp)
add_custom_target(openssl_headers DEPENDS "${build}/headers.stamp")
add_custom_command(OUTPUT "${prefix}/lib/libcrypto.a" "${prefix}/lib/libssl.a" WORKING_DIRECTORY "${build}" VERBATIM
    COMMAND make -s -j${OPENSSL_JOBS} "CC=${CMAKE_C_COMPILER_LAUNCHER} ${CMAKE_C_COMPILER}" libcrypto.a libssl.a
            "CPPFLAGS=-D_X86INTRIN_H_INCLUDED -Wno-overflow"
            "OPENSSLDIR=${home}" "ENGINESDIR=${home}/engines" "MODULESDIR=${home}/modules"
    COMMAND ${CMAKE_COMMAND} -E copy libcrypto.a libssl.a "${prefix}/lib"
    DEPENDS openssl_headers "${build}/headers.stamp")
add_custom_target(openssl ALL DEPENDS "${prefix}/lib/libssl.a")
set(openssl_libraries "-lssl -lcrypto -lws2_32 -lcrypt32")
install_pkg_config(openssl "${openssl_libraries}")

# libxcrypt gets only the methods of pgcrypto.
select_package(libxcrypt)
set(build "${generated}/libxcrypt")
set(methods ,bcrypt,bcrypt_a,bcrypt_x,bcrypt_y,bigcrypt,bsdicrypt,descrypt,md5crypt,)
configure_file(libxcrypt/config.h.in "${build}/config.h")
run(perl build-aux/scripts/gen-crypt-h lib/crypt.h.in "${build}/config.h" lib/hashes.conf ${methods})
write_if_changed("${prefix}/include/crypt.h" "${output}")
run(perl build-aux/scripts/gen-crypt-hashes-h lib/hashes.conf ${methods})
write_if_changed("${build}/crypt-hashes.h" "${output}")
run(perl build-aux/scripts/gen-crypt-symbol-vers-h yes SYMVER_MIN=GLIBC_2.0 SYMVER_FLOOR=XCRYPT_2.0 COMPAT_ABI=no
    lib/libcrypt.map.in)
write_if_changed("${build}/crypt-symbol-vers.h" "${output}")
static_library(crypt lib/alg-des*.c lib/*-md5.c lib/crypt-bcrypt.c lib/crypt-des.c lib/crypt.c lib/util-*.c
               "${PROJECT_SOURCE_DIR}/libxcrypt/random_bytes.c" EXCLUDE get-random-bytes
               INCLUDE "${build}" lib DEFINE HAVE_CONFIG_H IN_LIBCRYPT OPTIONS -O2)
install_pkg_config(libcrypt "-lcrypt -lbcrypt")
install_license(libxcrypt "${source}/LICENSING")
