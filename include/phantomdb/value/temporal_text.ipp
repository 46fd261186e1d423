/// @file Parses dates, times and timestamps.
#pragma once

#include <phantomdb/value/temporal_text.hpp>

namespace phantomdb {

std::int64_t parse_date(std::string_view text, format_settings const& settings) {
    std::int64_t days = 0;
    if (text.size() == 10 && detail::read_iso_date(text, days)) return days;
    auto fields = detail::read_datetime(text, "date", detail::datetime_kind::date, settings);
    switch (fields.meaning) {
        case detail::datetime_meaning::infinity: return temporal_limits::date_infinity;
        case detail::datetime_meaning::minus_infinity: return temporal_limits::date_minus_infinity;
        case detail::datetime_meaning::instant: return date_from_timestamp(fields.time);
        case detail::datetime_meaning::civil: break;
    }
    days = days_from_civil(fields.date);
    if (!is_valid_date(days)) detail::throw_out_of_range("date", text);
    return days;
}

std::int64_t parse_time(std::string_view text, int digits, format_settings const& settings) {
    auto fields = detail::read_datetime(text, "time", detail::datetime_kind::time, settings);
    return round_fraction(fields.time, digits);
}

std::int64_t parse_timestamp(std::string_view text, int digits, format_settings const& settings) {
    detail::iso_timestamp iso;
    if (detail::read_iso_timestamp(text, iso)) return round_fraction(iso.local, digits);
    auto fields = detail::read_datetime(text, "timestamp", detail::datetime_kind::timestamp, settings);
    switch (fields.meaning) {
        case detail::datetime_meaning::infinity: return temporal_limits::timestamp_infinity;
        case detail::datetime_meaning::minus_infinity: return temporal_limits::timestamp_minus_infinity;
        case detail::datetime_meaning::instant: return round_fraction(fields.time, digits);
        case detail::datetime_meaning::civil: break;
    }
    std::int64_t microseconds = detail::local_microseconds(fields, "timestamp", text);
    if (!is_valid_timestamp(microseconds)) detail::throw_out_of_range("timestamp", text);
    return round_fraction(microseconds, digits);
}

std::int64_t parse_timestamptz(std::string_view text, int digits, format_settings const& settings) {
    detail::iso_timestamp iso;
    if (detail::read_iso_timestamp(text, iso)) {
        std::int32_t east = iso.offset ? *iso.offset : settings.zone->seconds_east_at_local(iso.local);
        return round_fraction(iso.local - east * microseconds_per_second, digits);
    }
    auto fields = detail::read_datetime(text, "timestamp with time zone", detail::datetime_kind::timestamptz, settings);
    switch (fields.meaning) {
        case detail::datetime_meaning::infinity: return temporal_limits::timestamp_infinity;
        case detail::datetime_meaning::minus_infinity: return temporal_limits::timestamp_minus_infinity;
        case detail::datetime_meaning::instant: return round_fraction(fields.time, digits);
        case detail::datetime_meaning::civil: break;
    }
    std::int64_t local = detail::local_microseconds(fields, "timestamp", text);
    std::int32_t offset = fields.offset ? *fields.offset
                          : fields.zone ? fields.zone->seconds_east_at_local(local)
                                        : settings.zone->seconds_east_at_local(local);
    std::int64_t instant = 0;
    if (__builtin_sub_overflow(local, offset * microseconds_per_second, &instant) || !is_valid_timestamp(instant)) {
        detail::throw_out_of_range("timestamp", text);
    }
    return round_fraction(instant, digits);
}

}  // namespace phantomdb
