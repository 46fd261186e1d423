/// @file Defines `sample`: a made-up value of a column's type, for testing/fixture.hpp.
#pragma once

#include <phantomdb/schema/column_type.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace phantomdb::testing {

/// What a value is made from.
struct sample_source {
    sim::random_source& random;
    std::string_view column;
    bool is_key = false;  ///< of a unique key: values are to differ as much as they can
};

/// `sample<T>::make(source)` gives a value. Specialise it for enumerations, documents and types of your own: which of their values are
/// valid cannot be seen, so they are `T{}` otherwise.
template <class T>
struct sample {
    static T make(sample_source source) {
        auto const below = [&](std::uint64_t limit) { return static_cast<std::int64_t>(source.random.below(limit)); };
        constexpr std::int64_t day_us = 86'400'000'000, days_before_2020 = 7305, days_of_five_years = 1827;
        if constexpr (std::is_same_v<T, bool>) {
            return below(2) == 1;
        } else if constexpr (std::is_integral_v<T>) {
            return static_cast<T>(!source.is_key ? below(1000) : 1 + below(sizeof(T) == 2 ? 32'767 : 1'000'000'000));
        } else if constexpr (std::is_floating_point_v<T> || std::is_same_v<T, numeric>) {
            return static_cast<T>(static_cast<double>(below(source.is_key ? 4'000'000 : 4000)) / 4);
        } else if constexpr (std::is_same_v<T, std::string>) {
            std::string text = std::string(source.column) + ' ';
            for (std::int64_t syllables = source.is_key ? 5 : 2 + below(2); syllables > 0; --syllables) {
                text += "bdfgklmnprstvz"[below(14)];
                text += "aeiou"[below(5)];
            }
            return text;
        } else if constexpr (std::is_same_v<T, date>) {
            return column_type<T>::from_datum(
                datum{days_before_2020 + below(source.is_key ? 36'500 : days_of_five_years)});
        } else if constexpr (std::is_same_v<T, time_of_day>) {
            return column_type<T>::from_datum(datum{below(86'400) * 1'000'000});
        } else if constexpr (std::is_same_v<T, timestamp> || std::is_same_v<T, timestamptz> || chrono_system_time<T> ||
                             chrono_local_time<T>) {
            return column_type<T>::from_datum(
                datum{days_before_2020 * day_us + below(days_of_five_years * 86'400) * 1'000'000});
        } else if constexpr (std::is_same_v<T, interval>) {
            return interval{below(86'400) * 1'000'000, static_cast<std::int32_t>(below(30)), 0};
        } else if constexpr (std::is_same_v<T, uuid>) {
            uuid value;
            for (std::uint8_t& octet : value.octets) octet = static_cast<std::uint8_t>(below(256));
            value.octets[6] = static_cast<std::uint8_t>(0x40 | (value.octets[6] & 0x0f));  // version 4
            value.octets[8] = static_cast<std::uint8_t>(0x80 | (value.octets[8] & 0x3f));
            return value;
        } else if constexpr (std::is_same_v<T, std::byte>) {
            return static_cast<std::byte>(below(256));
        } else {
            return T{};
        }
    }
};

template <int Precision, int Scale>
struct sample<decimal<Precision, Scale>> {
    static decimal<Precision, Scale> make(sample_source source) {
        std::uint64_t limit = 1;
        for (int digits = std::min({Precision, Scale + (source.is_key ? 9 : 3), 18}); digits > 0; --digits) limit *= 10;
        using type = decimal<Precision, Scale>;
        return type::from_units(static_cast<typename type::units_type>(source.random.below(limit)));
    }
};

/// Null in one of five.
template <class T>
struct sample<std::optional<T>> {
    static std::optional<T> make(sample_source source) {
        if (source.random.chance(1, 5)) return std::nullopt;
        return sample<T>::make(source);
    }
};

template <class T>
struct sample<std::vector<T>> {
    static std::vector<T> make(sample_source source) {
        std::vector<T> values;
        for (auto left = source.is_key ? 8 : source.random.below(4); left > 0; --left)
            values.push_back(sample<T>::make(source));
        return values;
    }
};

}  // namespace phantomdb::testing
