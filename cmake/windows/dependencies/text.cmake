# Builds libstemmer and ICU.

# The Snowball compiler runs on the host and generates the stemmers. Only those for UTF-8 are built.
select_package(snowball)
file(STRINGS "${source}/libstemmer/modules.txt" stemmers REGEX "^[a-z]")
list(TRANSFORM stemmers REPLACE "^([a-z_0-9]+).*" "src_c/stem_UTF_8_\\1.c")
run(make -s CC=cc CFLAGS=-O0 libstemmer/libstemmer_utf8.c libstemmer/modules_utf8.h ${stemmers})
static_library(stemmer libstemmer/libstemmer_utf8.c runtime/*.c ${stemmers})
install_headers(include/libstemmer.h)

# FindICU sets no definitions and does not link the data library by itself. So the headers define
# U_STATIC_IMPLEMENTATION, and the common library contains the data.
select_package(icu)
string(APPEND source /source)
edit_source(common/unicode/uconfig.h "#define __UCONFIG_H__" "#define __UCONFIG_H__\n#define U_STATIC_IMPLEMENTATION 1")
install_headers(common/unicode i18n/unicode)
file(CONFIGURE OUTPUT "${generated}/icu_data.c" @ONLY CONTENT [[
__asm__(".section .rdata, \"dr\"\n"
        ".balign 16\n"
        ".globl icudt@major@_dat\n"
        "icudt@major@_dat: .incbin \"@source@/data/in/icudt@major@l.dat\"\n");
]])
# UCONFIG_NO_FILE_IO keeps ICU from looking for other data in files.
static_library(icuuc common/*.cpp "${generated}/icu_data.c" INCLUDE common
               DEFINE U_COMMON_IMPLEMENTATION U_ENABLE_DYLOAD=0 UCONFIG_NO_FILE_IO=1 ${lean_windows})
static_library(icuin i18n/*.cpp INCLUDE i18n common DEFINE U_I18N_IMPLEMENTATION UNISTR_FROM_STRING_EXPLICIT=)
set_target_properties(icuuc icuin PROPERTIES CXX_STANDARD 11)
# These ICU files define UNISTR_FROM_*_EXPLICIT, which comes too late after a precompiled header.
set_source_files_properties("${generated}/icu_data.c" "${source}/common/static_unicode_sets.cpp"
                            "${source}/i18n/number_patternstring.cpp" PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
set(headers unicode/unistr.h unicode/locid.h unicode/uniset.h cmemory.h umutex.h)
list(TRANSFORM headers REPLACE ".+" "$<$<COMPILE_LANGUAGE:CXX>:${source}/common/\\0>")
target_precompile_headers(icuuc PRIVATE ${headers})
target_precompile_headers(icuin PRIVATE ${headers} <cmath> <unicode/decimfmt.h> <unicode/calendar.h>)
