/// @file Defines `format_settings`, what reading and printing values depends on besides their type.
#pragma once

#include <phantomdb/value/fixed_time_zone.hpp>

#include <cstdint>

namespace phantomdb {

class object_names;  // object_names.hpp

/// Which of day, month and year comes first in dates such as 01/02/03.
enum class date_order : std::uint8_t { mdy, dmy, ymd };

/// How dates and timestamps print: 2024-01-31, 01-31-2024, 01/31/2024, 31.01.2024.
enum class date_style : std::uint8_t { iso, postgres, sql, german };

/// How intervals print: 1 day 02:00:00, @ 1 day 2 hours, 1 2:00:00, P1DT2H.
enum class interval_style : std::uint8_t { postgres, postgres_verbose, sql_standard, iso_8601 };

/// How bytea prints.
enum class bytea_format : std::uint8_t { hex, escape };

/// Output that `lc_monetary`, `lc_numeric` or `lc_time` changes in PostgreSQL. The values are bits.
enum class localized_text : std::uint8_t { money = 1, currency_symbol = 2, separators = 4, date_names = 8 };

/// The session's settings for text input and output. Copy freely.
struct format_settings {
    time_zone const* zone = &utc_time_zone();
    time_zone_finder find_zone = &find_fixed_time_zone;  ///< for zones named in input
    std::int64_t now = 0;                                ///< start of the transaction, µs since 2000-01-01 UTC
    int extra_float_digits = 1;                          ///< above 0: shortest digits that read back the same
    bytea_format bytea_output = bytea_format::hex;
    date_order order = date_order::mdy;
    date_style dates = date_style::iso;
    interval_style intervals = interval_style::postgres;
    object_names const* names = nullptr;  ///< borrowed; null: references to objects are numbers
    bool refuses_array_nulls = false;     ///< `array_nulls` is off
    bool quotes_all_identifiers = false;
    std::uint8_t localized = 0;           ///< the bits of `localized_text` that the session's locales would change
    bool requires_xml_documents = false;  ///< `xmloption` is `document`.
};

}  // namespace phantomdb
