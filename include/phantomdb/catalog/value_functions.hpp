/// @file Defines `value_functions`: PostgreSQL's functions that read and write values, by which drivers tell kinds of types
/// (`typinput = 'array_in'::regproc`). They have names and object ids, and cannot be called.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct value_function {
    std::string_view name;
    std::uint32_t id;
};

// clang-format off
inline constexpr value_function value_functions[] = {
    {"json_recv", 323}, {"json_send", 324}, {"array_recv", 2400}, {"array_send", 2401}, {"record_recv", 2402},
    {"record_send", 2403}, {"int2recv", 2404}, {"int2send", 2405}, {"int4recv", 2406}, {"int4send", 2407},
    {"int8recv", 2408}, {"int8send", 2409}, {"int2vectorrecv", 2410}, {"int2vectorsend", 2411}, {"bytearecv", 2412},
    {"byteasend", 2413}, {"textrecv", 2414}, {"textsend", 2415}, {"unknownrecv", 2416}, {"unknownsend", 2417},
    {"oidrecv", 2418}, {"oidsend", 2419}, {"oidvectorrecv", 2420}, {"oidvectorsend", 2421}, {"namerecv", 2422},
    {"namesend", 2423}, {"float4recv", 2424}, {"float4send", 2425}, {"float8recv", 2426}, {"float8send", 2427},
    {"bpcharrecv", 2430}, {"bpcharsend", 2431}, {"varcharrecv", 2432}, {"varcharsend", 2433}, {"charrecv", 2434},
    {"charsend", 2435}, {"boolrecv", 2436}, {"boolsend", 2437}, {"tidrecv", 2438}, {"tidsend", 2439}, {"xidrecv", 2440},
    {"xidsend", 2441}, {"cidrecv", 2442}, {"cidsend", 2443}, {"regprocrecv", 2444}, {"regprocsend", 2445},
    {"regprocedurerecv", 2446}, {"regproceduresend", 2447}, {"regoperrecv", 2448}, {"regopersend", 2449},
    {"regoperatorrecv", 2450}, {"regoperatorsend", 2451}, {"regclassrecv", 2452}, {"regclasssend", 2453},
    {"regtyperecv", 2454}, {"regtypesend", 2455}, {"bit_recv", 2456}, {"bit_send", 2457}, {"varbit_recv", 2458},
    {"varbit_send", 2459}, {"numeric_recv", 2460}, {"numeric_send", 2461}, {"date_recv", 2468}, {"date_send", 2469},
    {"time_recv", 2470}, {"time_send", 2471}, {"timetz_recv", 2472}, {"timetz_send", 2473}, {"timestamp_recv", 2474},
    {"timestamp_send", 2475}, {"timestamptz_recv", 2476}, {"timestamptz_send", 2477}, {"interval_recv", 2478},
    {"interval_send", 2479}, {"macaddr_recv", 2494}, {"macaddr_send", 2495}, {"inet_recv", 2496}, {"inet_send", 2497},
    {"cidr_recv", 2498}, {"cidr_send", 2499}, {"domain_recv", 2598}, {"uuid_recv", 2961}, {"uuid_send", 2962},
    {"void_recv", 3120}, {"void_send", 3121}, {"pg_lsn_recv", 3238}, {"pg_lsn_send", 3239}, {"macaddr8_recv", 3446},
    {"macaddr8_send", 3447}, {"enum_recv", 3532}, {"enum_send", 3533}, {"regconfigrecv", 3738}, {"regconfigsend", 3739},
    {"jsonb_send", 3803}, {"jsonb_recv", 3805}, {"range_recv", 3836}, {"range_send", 3837}, {"regnamespacerecv", 4087},
    {"regnamespacesend", 4088}, {"regrolerecv", 4094}, {"regrolesend", 4095}, {"multirange_recv", 4233},
    {"multirange_send", 4234}, {"xid8recv", 5082}, {"xid8send", 5083},
    {"heap_tableam_handler", 3}, {"bthandler", 330}, {"hashhandler", 331}, {"lsm_tableam_handler", 9001},  // of pg_am
    {"hybrid_tableam_handler", 9002}, {"lsmhandler", 9003}, {"hybridhandler", 9004}, {"columnar_tableam_handler", 9007},
    {"columnarhandler", 9008},
    {"gisthandler", 332}, {"ginhandler", 333}, {"spghandler", 334}, {"brinhandler", 335}, {"blhandler", 9005},
    {"bm25handler", 9006}, {"hnswhandler", 9009}, {"ivfflathandler", 9010},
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
    {"regrolein", 4098}, {"record_in", 2290}, {"record_out", 2291},
    {"tsvectorin", 3610}, {"tsvectorout", 3611}, {"tsvectorsend", 3638}, {"tsvectorrecv", 3639},
    {"tsqueryin", 3612}, {"tsqueryout", 3613}, {"tsquerysend", 3640}, {"tsqueryrecv", 3641},
    {"regdictionaryin", 3771}, {"regdictionaryout", 3772}, {"regdictionaryrecv", 3773}, {"regdictionarysend", 3774},
    {"xml_in", 2893}, {"xml_out", 2894}, {"xml_recv", 2898}, {"xml_send", 2899},
    {"tidin", 48}, {"tidout", 49}, {"xidin", 50}, {"xidout", 51}, {"cidin", 52},
    {"cidout", 53}, {"macaddr_in", 436}, {"macaddr_out", 437}, {"cash_in", 886}, {"cash_out", 887},
    {"inet_in", 910}, {"inet_out", 911}, {"cidr_in", 1267}, {"timetz_in", 1350}, {"timetz_out", 1351},
    {"cidr_out", 1427}, {"bit_in", 1564}, {"bit_out", 1565}, {"varbit_in", 1579}, {"varbit_out", 1580},
    {"pg_lsn_in", 3229}, {"pg_lsn_out", 3230}, {"range_in", 3834}, {"range_out", 3835}, {"jsonpath_in", 4001},
    {"jsonpath_out", 4003}, {"macaddr8_in", 4110}, {"macaddr8_out", 4111}, {"multirange_in", 4231}, {"multirange_out", 4232},
    {"xid8in", 5070}, {"xid8out", 5081}};
// clang-format on

/// 0 where there is none.
inline std::uint32_t find_value_function(std::string_view name) {
    auto const found = std::ranges::find(value_functions, name, &value_function::name);
    return found == std::end(value_functions) ? 0 : found->id;
}
/// Returns the names of the argument types. The function must be one of `value_functions`.
inline std::vector<std::string> value_function_arguments(std::string_view name) {
    auto const take_end = [&](std::string_view end) {
        bool const has_end = name.ends_with(end);
        if (has_end) name.remove_suffix(end.size());
        return has_end;
    };
    bool const reads_text = take_end("in"), writes = !reads_text && (take_end("out") || take_end("send"));
    take_end("recv");
    take_end("_");
    if (writes) {
        bool const is_polymorphic = name == "array" || name == "enum" || name.ends_with("range");
        if (is_polymorphic) return {"any" + std::string(name)};
        return {name == "cash" ? "money" : name == "char" ? "\"char\"" : std::string(name)};
    }
    constexpr std::string_view with_modifier[] = {"array",      "bit",         "bpchar", "domain", "interval",
                                                  "multirange", "numeric",     "range",  "record", "time",
                                                  "timestamp",  "timestamptz", "timetz", "varbit", "varchar"};
    std::string const source = reads_text ? "cstring" : "internal";
    if (std::ranges::count(with_modifier, name) > 0) return {source, "oid", "integer"};
    if (name == "enum") return {source, "oid"};
    return {source};
}
/// Of the type with this name in pg_type; `way` is "in" or "out".
inline std::uint32_t value_function_of(std::string const& type, std::string const& way) {
    if (type.ends_with("range"))
        return find_value_function((type.ends_with("multirange") ? "multirange_" : "range_") + way);
    if (type == "money") return find_value_function("cash_" + way);
    std::uint32_t const found = find_value_function(type + way);
    return found != 0 ? found : find_value_function(type + "_" + way);
}

}  // namespace phantomdb::sql
