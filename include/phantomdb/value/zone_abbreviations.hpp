/// @file Defines the time zone abbreviations that input may use, and the error for a zone that is not found.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>
#include <phantomdb/value/numeric_text.hpp>
#include <phantomdb/value/time_zone.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace phantomdb::detail {

struct zone_abbreviation {
    std::string_view text;  ///< lower case
    std::int32_t seconds_east = 0;
    /// If the abbreviation has stood for different offsets, the history of this zone decides, and not `seconds_east`.
    std::string_view zone{};
};

constexpr std::int32_t zone_hours(int hours, int minutes = 0) {
    return hours * 3600 + (hours < 0 ? -minutes : minutes) * 60;
}

/// These are the abbreviations of PostgreSQL's default set, and WEST. They are sorted.
// clang-format off
inline constexpr zone_abbreviation zone_abbreviations[] = {
    {"acdt", zone_hours(10, 30)}, {"acsst", zone_hours(10, 30)}, {"acst", zone_hours(9, 30)}, {"act", zone_hours(-5)},
    {"acwst", zone_hours(8, 45)}, {"adt", zone_hours(-3)}, {"aedt", zone_hours(11)}, {"aesst", zone_hours(11)},
    {"aest", zone_hours(10)}, {"aft", zone_hours(4, 30)}, {"akdt", zone_hours(-8)}, {"akst", zone_hours(-9)},
    {"almst", zone_hours(7)}, {"almt", zone_hours(6)}, {"amst", 0, "Asia/Yerevan"}, {"amt", zone_hours(-4)},
    {"anast", 0, "Asia/Anadyr"}, {"anat", 0, "Asia/Anadyr"}, {"arst", 0, "America/Argentina/Buenos_Aires"},
    {"art", 0, "America/Argentina/Buenos_Aires"}, {"ast", zone_hours(-4)}, {"awsst", zone_hours(9)},
    {"awst", zone_hours(8)}, {"azost", zone_hours(0)}, {"azot", zone_hours(-1)}, {"azst", 0, "Asia/Baku"},
    {"azt", 0, "Asia/Baku"}, {"bdst", zone_hours(2)}, {"bdt", zone_hours(6)}, {"bnt", zone_hours(8)},
    {"bort", zone_hours(8)}, {"bot", zone_hours(-4)}, {"bra", zone_hours(-3)}, {"brst", zone_hours(-2)},
    {"brt", zone_hours(-3)}, {"bst", zone_hours(1)}, {"btt", zone_hours(6)}, {"cadt", zone_hours(10, 30)},
    {"cast", zone_hours(9, 30)}, {"cct", zone_hours(8)}, {"cdt", zone_hours(-5)}, {"cest", zone_hours(2)},
    {"cet", zone_hours(1)}, {"cetdst", zone_hours(2)}, {"chadt", zone_hours(13, 45)}, {"chast", zone_hours(12, 45)},
    {"chut", zone_hours(10)}, {"ckt", 0, "Pacific/Rarotonga"}, {"clst", zone_hours(-3)}, {"clt", 0, "America/Santiago"},
    {"cot", zone_hours(-5)}, {"cst", zone_hours(-6)}, {"cxt", zone_hours(7)}, {"davt", 0, "Antarctica/Davis"},
    {"ddut", zone_hours(10)}, {"easst", 0, "Pacific/Easter"}, {"east", 0, "Pacific/Easter"}, {"eat", zone_hours(3)},
    {"edt", zone_hours(-4)}, {"eest", zone_hours(3)}, {"eet", zone_hours(2)}, {"eetdst", zone_hours(3)},
    {"egst", zone_hours(0)}, {"egt", zone_hours(-1)}, {"est", zone_hours(-5)}, {"fet", zone_hours(3)},
    {"fjst", zone_hours(13)}, {"fjt", zone_hours(12)}, {"fkst", 0, "Atlantic/Stanley"}, {"fkt", 0, "Atlantic/Stanley"},
    {"fnst", zone_hours(-1)}, {"fnt", zone_hours(-2)}, {"galt", zone_hours(-6)}, {"gamt", zone_hours(-9)},
    {"gest", 0, "Asia/Tbilisi"}, {"get", 0, "Asia/Tbilisi"}, {"gft", zone_hours(-3)}, {"gilt", zone_hours(12)},
    {"gmt", zone_hours(0)}, {"gyt", 0, "America/Guyana"}, {"hkt", zone_hours(8)}, {"hst", zone_hours(-10)},
    {"ict", zone_hours(7)}, {"idt", zone_hours(3)}, {"iot", 0, "Indian/Chagos"}, {"irkst", 0, "Asia/Irkutsk"},
    {"irkt", 0, "Asia/Irkutsk"}, {"irt", zone_hours(3, 30)}, {"ist", zone_hours(2)}, {"jayt", zone_hours(9)},
    {"jst", zone_hours(9)}, {"kdt", zone_hours(10)}, {"kgst", zone_hours(6)}, {"kgt", 0, "Asia/Bishkek"},
    {"kost", 0, "Pacific/Kosrae"}, {"krast", 0, "Asia/Krasnoyarsk"}, {"krat", 0, "Asia/Krasnoyarsk"},
    {"kst", zone_hours(9)}, {"lhdt", 0, "Australia/Lord_Howe"}, {"lhst", zone_hours(10, 30)}, {"ligt", zone_hours(10)},
    {"lint", 0, "Pacific/Kiritimati"}, {"lkt", 0, "Asia/Colombo"}, {"magst", 0, "Asia/Magadan"},
    {"magt", 0, "Asia/Magadan"}, {"mart", zone_hours(-9, 30)}, {"mawt", 0, "Antarctica/Mawson"},
    {"mdt", zone_hours(-6)}, {"mest", zone_hours(2)}, {"mesz", zone_hours(2)}, {"met", zone_hours(1)},
    {"metdst", zone_hours(2)}, {"mez", zone_hours(1)}, {"mht", zone_hours(12)}, {"mmt", zone_hours(6, 30)},
    {"mpt", zone_hours(10)}, {"msd", zone_hours(4)}, {"msk", 0, "Europe/Moscow"}, {"mst", zone_hours(-7)},
    {"must", zone_hours(5)}, {"mut", zone_hours(4)}, {"mvt", zone_hours(5)}, {"myt", zone_hours(8)},
    {"ndt", zone_hours(-2, 30)}, {"nft", zone_hours(-3, 30)}, {"novst", 0, "Asia/Novosibirsk"},
    {"novt", 0, "Asia/Novosibirsk"}, {"npt", zone_hours(5, 45)}, {"nst", zone_hours(-3, 30)},
    {"nut", 0, "Pacific/Niue"}, {"nzdt", zone_hours(13)}, {"nzst", zone_hours(12)}, {"nzt", zone_hours(12)},
    {"omsst", 0, "Asia/Omsk"}, {"omst", 0, "Asia/Omsk"}, {"pdt", zone_hours(-7)}, {"pet", zone_hours(-5)},
    {"petst", 0, "Asia/Kamchatka"}, {"pett", 0, "Asia/Kamchatka"}, {"pgt", zone_hours(10)}, {"pht", zone_hours(8)},
    {"pkst", zone_hours(6)}, {"pkt", zone_hours(5)}, {"pmdt", zone_hours(-2)}, {"pmst", zone_hours(-3)},
    {"pont", zone_hours(11)}, {"pst", zone_hours(-8)}, {"pwt", zone_hours(9)}, {"pyst", zone_hours(-3)},
    {"pyt", 0, "America/Asuncion"}, {"ret", zone_hours(4)}, {"sadt", zone_hours(10, 30)}, {"sast", zone_hours(2)},
    {"sct", zone_hours(4)}, {"sgt", 0, "Asia/Singapore"}, {"taht", zone_hours(-10)}, {"tft", zone_hours(5)},
    {"tjt", zone_hours(5)}, {"tkt", 0, "Pacific/Fakaofo"}, {"tmt", 0, "Asia/Ashgabat"}, {"tot", zone_hours(13)},
    {"trut", zone_hours(10)}, {"tvt", zone_hours(12)}, {"uct", zone_hours(0)}, {"ulast", zone_hours(9)},
    {"ulat", 0, "Asia/Ulaanbaatar"}, {"ut", zone_hours(0)}, {"utc", zone_hours(0)}, {"uyst", zone_hours(-2)},
    {"uyt", zone_hours(-3)}, {"uzst", zone_hours(6)}, {"uzt", zone_hours(5)}, {"vet", 0, "America/Caracas"},
    {"vlast", 0, "Asia/Vladivostok"}, {"vlat", 0, "Asia/Vladivostok"}, {"volt", 0, "Europe/Volgograd"},
    {"vut", zone_hours(11)}, {"wadt", zone_hours(8)}, {"wakt", zone_hours(12)}, {"wast", zone_hours(7)},
    {"wat", zone_hours(1)}, {"wdt", zone_hours(9)}, {"west", zone_hours(1)}, {"wet", zone_hours(0)},
    {"wetdst", zone_hours(1)}, {"wft", zone_hours(12)}, {"wgst", zone_hours(-2)}, {"wgt", zone_hours(-3)},
    {"xjt", zone_hours(6)}, {"yakst", 0, "Asia/Yakutsk"}, {"yakt", 0, "Asia/Yakutsk"}, {"yapt", zone_hours(10)},
    {"yekst", zone_hours(6)}, {"yekt", 0, "Asia/Yekaterinburg"}, {"z", zone_hours(0)}, {"zulu", zone_hours(0)},
};
// clang-format on

/// Ignores case. Returns null if `text` is no abbreviation.
inline zone_abbreviation const* find_zone_abbreviation(std::string_view text) {
    char letters[6];
    if (text.size() > sizeof letters) return nullptr;
    for (std::size_t i = 0; i < text.size(); ++i) letters[i] = to_lower(text[i]);
    std::string_view const lower(letters, text.size());
    auto const* const entry =
        std::lower_bound(std::begin(zone_abbreviations), std::end(zone_abbreviations), lower,
                         [](zone_abbreviation const& known, std::string_view wanted) { return known.text < wanted; });
    return entry != std::end(zone_abbreviations) && entry->text == lower ? entry : nullptr;
}

/// Returns the hint for a zone that `find` does not know. It is empty unless a part of the tz database is missing.
inline std::string missing_zone_hint(time_zone_finder find) {
    if (find == &find_fixed_time_zone || find("US/Eastern") != nullptr) return {};
    if (find("America/New_York") == nullptr) return "The time zone database is missing. Install the package tzdata.";
    return "Older zone names, such as Asia/Calcutta and US/Eastern, need the package tzdata-legacy.";
}

[[noreturn]] inline void throw_unknown_zone(std::string_view name, time_zone_finder find) {
    throw error(errc::invalid_parameter_value, "time zone \"" + std::string(name) + "\" not recognized")
        .with_hint(missing_zone_hint(find));
}

/// Throws `invalid_parameter_value` if the abbreviation needs a zone that `find` does not know.
inline time_zone const& zone_of_abbreviation(zone_abbreviation const& abbreviation, time_zone_finder find) {
    if (abbreviation.zone.empty()) return fixed_offset_zone(abbreviation.seconds_east);
    time_zone const* const zone = find(abbreviation.zone);
    if (zone == nullptr) throw_unknown_zone(abbreviation.zone, find);
    return zone->under_abbreviation(abbreviation.text);
}

}  // namespace phantomdb::detail
