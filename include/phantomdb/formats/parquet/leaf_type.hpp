/// @file Defines `leaf_type`, which maps a primitive Parquet type to a SQL type and converts its values.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <cstdint>
#include <span>

namespace phantomdb::formats::parquet {

/// Parquet has no infinite dates and timestamps. DuckDB stores them as these numbers and their negations.
inline constexpr std::int32_t stored_infinite_date = INT32_MAX;
inline constexpr std::int64_t stored_infinite_timestamp = INT64_MAX;

class leaf_type {
public:
    /// The element must have a physical type. Throws `bad_copy_file_format` if its annotation does not suit that type.
    /// `has_infinite_nanos` says that the extreme timestamps in nanoseconds are infinite; in pandas they are finite.
    leaf_type(schema_element const& element, bool has_infinite_nanos);

    physical_type stored() const { return stored_; }
    std::size_t fixed_length() const { return fixed_length_; }
    sql_type sql() const { return sql_; }
    /// Returns whether `convert` has dropped a fraction of a microsecond.
    bool has_lost_nanoseconds() const { return has_lost_nanoseconds_; }

    /// Replaces the physical values of a `value_decoder` by valid values of the SQL type, which borrow from the same
    /// bytes or from `memory`. Throws an `error` of class 22 for a value that the SQL type cannot hold.
    void convert(std::span<datum> values, arena& memory);

private:
    sql_type choose_sql_type() const;
    void convert_integers(std::span<datum> values) const;
    void convert_decimals(std::span<datum> values, arena& memory) const;
    int128 to_microseconds(std::int64_t count, time_unit unit);
    std::int64_t to_time(std::int64_t count);
    std::int64_t to_timestamp(std::int64_t count);
    std::int64_t int96_to_timestamp(std::string_view bytes);
    interval to_duration(std::int64_t count);

    physical_type stored_;
    std::size_t fixed_length_;
    annotation logical_;
    sql_type sql_;
    bool has_infinite_nanos_;
    bool has_lost_nanoseconds_ = false;
};

}  // namespace phantomdb::formats::parquet
