/// @file Fills `pg_timezone_names` and `pg_timezone_abbrevs`, as of the start of the transaction. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/value/named_time_zone.hpp>
#include <phantomdb/value/zone_abbreviations.hpp>

#include <boost/algorithm/string/case_conv.hpp>

#include <filesystem>

namespace phantomdb::sql {

inline nullable_datum utc_offset_of(zone_offset const& offset) {
    interval distance{};
    distance.microseconds = offset.seconds_east * microseconds_per_second;
    return datum{distance};
}

inline void fill_timezone_names(system_rows& rows) {
    namespace fs = std::filesystem;
    fs::path const folder = time_zone_folder();
    std::error_code failure;
    for (fs::recursive_directory_iterator entry(folder, failure), end; !failure && entry != end;
         entry.increment(failure)) {
        std::string const name = entry->path().lexically_relative(folder).generic_string();
        // Some systems repeat all zones in these folders, without and with leap seconds.
        if (name == "posix" || name == "right") entry.disable_recursion_pending();
        time_zone const* const zone = find_named_time_zone(name);
        if (zone == nullptr) continue;
        zone_offset const offset = zone->at_instant(rows.session.current.start_time);
        rows.add(name, offset.abbreviation, utc_offset_of(offset), offset.is_daylight_saving);
    }
}

inline void fill_timezone_abbreviations(system_rows& rows) {
    constexpr std::string_view daylight_saving =
        " acdt acsst adt aedt aesst akdt almst awsst azost bdst brst bst cadt cdt cest cetdst chadt clst edt eest"
        " eetdst egst fjst fnst idt kdt kgst mdt mest mesz metdst msd must ndt nzdt pdt pkst pmdt pyst sadt ulast"
        " uyst uzst wadt wdt west wetdst wgst yekst ";
    for (auto const& abbreviation : phantomdb::detail::zone_abbreviations) {
        if (!abbreviation.zone.empty() && find_named_time_zone(abbreviation.zone) == nullptr) continue;
        std::string const text(abbreviation.text);
        zone_offset const offset = phantomdb::detail::zone_of_abbreviation(abbreviation, &find_named_time_zone)
                                       .at_instant(rows.session.current.start_time);
        rows.add(boost::algorithm::to_upper_copy(text), utc_offset_of(offset),
                 offset.is_daylight_saving || daylight_saving.find(" " + text + " ") != std::string_view::npos);
    }
}

}  // namespace phantomdb::sql
