/// @file Defines `value_functions`: PostgreSQL's functions that read and write the text of values, by which drivers tell kinds of types
/// (`typinput = 'array_in'::regproc`). They have names and object ids, and cannot be called.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace phantomdb::sql {

struct value_function {
    std::string_view name;
    std::uint32_t id;
};

// clang-format off
inline constexpr value_function value_functions[] = {
    {"heap_tableam_handler", 3}, {"bthandler", 330}, {"hashhandler", 331}, {"lsm_tableam_handler", 9001},  // of pg_am
    {"hybrid_tableam_handler", 9002}, {"lsmhandler", 9003}, {"hybridhandler", 9004},
    {"byteaout", 31}, {"charout", 33}, {"namein", 34}, {"nameout", 35}, {"int2in", 38}, {"int2out", 39},
    {"int2vectorin", 40}, {"int2vectorout", 41}, {"int4in", 42}, {"int4out", 43}, {"regprocin", 44},
    {"regprocout", 45}, {"textin", 46}, {"textout", 47}, {"oidvectorin", 54}, {"oidvectorout", 55},
    {"unknownin", 109}, {"unknownout", 110}, {"float4in", 200}, {"float4out", 201}, {"float8in", 214},
    {"float8out", 215}, {"json_in", 321}, {"json_out", 322}, {"int8in", 460}, {"int8out", 461}, {"array_in", 750},
    {"array_out", 751}, {"bpcharin", 1044}, {"bpcharout", 1045}, {"varcharin", 1046}, {"varcharout", 1047},
    {"date_in", 1084}, {"date_out", 1085}, {"time_in", 1143}, {"time_out", 1144}, {"timestamptz_in", 1150},
    {"timestamptz_out", 1151}, {"interval_in", 1160}, {"interval_out", 1161}, {"boolin", 1242}, {"boolout", 1243},
    {"byteain", 1244}, {"charin", 1245}, {"timestamp_in", 1312}, {"timestamp_out", 1313}, {"numeric_in", 1701},
    {"numeric_out", 1702}, {"oidin", 1798}, {"oidout", 1799}, {"regprocedurein", 2212}, {"regprocedureout", 2213},
    {"regoperin", 2214}, {"regoperout", 2215}, {"regoperatorin", 2216}, {"regoperatorout", 2217},
    {"regclassin", 2218}, {"regclassout", 2219}, {"regtypein", 2220}, {"regtypeout", 2221}, {"void_in", 2298},
    {"void_out", 2299}, {"uuid_in", 2952}, {"uuid_out", 2953}, {"anyenum_in", 3504}, {"anyenum_out", 3505},
    {"enum_in", 3506}, {"enum_out", 3507}, {"regconfigin", 3736}, {"regconfigout", 3737}, {"jsonb_out", 3804},
    {"jsonb_in", 3806}, {"regnamespacein", 4084}, {"regnamespaceout", 4085}, {"regroleout", 4092},
    {"regrolein", 4098}};
// clang-format on

/// 0 where there is none.
inline std::uint32_t find_value_function(std::string_view name) {
    auto const found = std::ranges::find(value_functions, name, &value_function::name);
    return found == std::end(value_functions) ? 0 : found->id;
}
/// Of the type with this name in pg_type; `way` is "in" or "out".
inline std::uint32_t value_function_of(std::string const& type, std::string const& way) {
    std::uint32_t const found = find_value_function(type + way);
    return found != 0 ? found : find_value_function(type + "_" + way);
}

}  // namespace phantomdb::sql
