/// @file Defines the converted types, which older files have instead of logical types and newer files have beside them.
#pragma once

#include <phantomdb/formats/parquet/metadata.hpp>

#include <array>

namespace phantomdb::formats::parquet {

/// The index is the number of the converted type. A decimal's parameters are in its schema element.
inline constexpr std::array<annotation, 22> converted_types{{
    {.type = logical_type::string},
    {.type = logical_type::map},
    {.type = logical_type::map},  // MAP_KEY_VALUE means a map wherever it is not directly inside one.
    {.type = logical_type::list},
    {.type = logical_type::enumeration},
    {.type = logical_type::decimal},
    {.type = logical_type::date},
    {.type = logical_type::time, .unit = time_unit::millis},
    {.type = logical_type::time, .unit = time_unit::micros},
    {.type = logical_type::timestamp, .unit = time_unit::millis, .is_utc = true},
    {.type = logical_type::timestamp, .unit = time_unit::micros, .is_utc = true},
    {.type = logical_type::integer, .bits = 8, .is_signed = false},
    {.type = logical_type::integer, .bits = 16, .is_signed = false},
    {.type = logical_type::integer, .bits = 32, .is_signed = false},
    {.type = logical_type::integer, .bits = 64, .is_signed = false},
    {.type = logical_type::integer, .bits = 8},
    {.type = logical_type::integer, .bits = 16},
    {.type = logical_type::integer, .bits = 32},
    {.type = logical_type::integer, .bits = 64},
    {.type = logical_type::json},
    {.type = logical_type::bson},
    {.type = logical_type::interval},
}};

}  // namespace phantomdb::formats::parquet
