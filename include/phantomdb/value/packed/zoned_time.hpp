/// @file Defines the values of time with time zone.
///
/// Eight bytes of microseconds in UTC, then four of seconds west; both big-endian with a day added, so that the bytes sort as the values.
#pragma once

#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/temporal_text.hpp>

namespace phantomdb::packed {

struct zoned_time {
    std::int64_t local = 0;  ///< µs since midnight
    std::int32_t seconds_east = 0;

    static zoned_time of(std::string_view stored) {
        std::int32_t const east = 86400 - number_of<std::int32_t>(stored.substr(8));
        return {number_of<std::int64_t>(stored.substr(0, 8)) - microseconds_per_day + east * microseconds_per_second,
                east};
    }
    /// What clocks with this offset show at an instant, or at a time of day in UTC.
    static zoned_time at(std::int64_t instant, std::int32_t east) {
        std::int64_t const time = instant % microseconds_per_day + east * microseconds_per_second;
        return {(time % microseconds_per_day + microseconds_per_day) % microseconds_per_day, east};
    }
    std::int64_t utc() const { return local - seconds_east * microseconds_per_second; }
    /// Throws 22009 for an offset of more than a day.
    std::string bytes() const {
        if (seconds_east < -86400 || seconds_east > 86400) throw error("22009", "time zone displacement out of range");
        return bytes_of(static_cast<uint128>(utc() + microseconds_per_day), 8) +
               bytes_of(static_cast<uint128>(86400 - seconds_east), 4);
    }
};

/// A time of day with the offset that the session's zone has for it today.
inline zoned_time time_today(std::int64_t time, format_settings const& settings) {
    std::int64_t const today = date_from_timestamp(local_from_instant(settings.now, *settings.zone));
    return {time, settings.zone->seconds_east_at_local(today * microseconds_per_day + time)};
}

inline std::string read_zoned_time(type_id type, std::string_view text, format_settings const& settings) {
    auto const fields = detail::read_datetime(text, facts(type).name, detail::datetime_kind::time, settings);
    if (fields.offset) return zoned_time{fields.time, *fields.offset}.bytes();
    format_settings there = settings;
    if (fields.zone) there.zone = fields.zone;
    if (fields.date.day == 0 || fields.date.month == 0) return time_today(fields.time, there).bytes();
    return zoned_time{fields.time, there.zone->seconds_east_at_local(detail::local_microseconds(fields, "date", text))}
        .bytes();
}
inline void print_zoned_time(std::string& out, type_id, std::string_view stored, format_settings const&) {
    zoned_time const time = zoned_time::of(stored);
    append_time_text(out, time.local);
    detail::append_offset(out, time.seconds_east);
}
inline std::string receive_zoned_time(type_id, std::string_view bytes) {
    if (bytes.size() != 12) throw_bad_binary();
    arena memory;
    return zoned_time{parse_binary({type_id::time}, bytes.substr(0, 8), memory).i,
                      static_cast<std::int32_t>(-number_of<std::int64_t>(bytes.substr(8)))}
        .bytes();
}
inline void send_zoned_time(std::string& out, type_id, std::string_view stored) {
    zoned_time const time = zoned_time::of(stored);
    append_big_endian(out, static_cast<std::uint64_t>(time.local));
    append_big_endian(out, static_cast<std::uint32_t>(-time.seconds_east));
}

inline constexpr forms zoned_time_forms{read_zoned_time, print_zoned_time, receive_zoned_time, send_zoned_time};

}  // namespace phantomdb::packed
