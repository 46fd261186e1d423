/// @file Defines `value_decoder`, which decodes the values of a page that does not use a dictionary.
#pragma once

#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/value/datum.hpp>

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

namespace phantomdb::formats::parquet {

/// Returns the bytes of a PLAIN value, or 0 for booleans and byte arrays.
std::size_t plain_width(physical_type type, std::size_t fixed_length);

/// Produces physical values: booleans and sign-extended integers in `datum::i`, floats in `datum::d`, and the bytes of
/// the other types in `datum::t`. It borrows the page.
class value_decoder {
public:
    value_decoder() = default;
    value_decoder(value_decoder const&) = delete;
    value_decoder& operator=(value_decoder const&) = delete;
    virtual ~value_decoder() = default;

    /// Fills the front of `out`, which must not be empty, and returns the number of values. They are valid until the
    /// next call. Only DELTA_BYTE_ARRAY stops early, to bound its memory, and it returns at least one value.
    /// Throws `bad_copy_file_format` if the page is malformed or has too few values.
    virtual std::size_t read(std::span<datum> out) = 0;
};

/// Throws `feature_not_supported` for an unknown encoding, and `bad_copy_file_format` if it does not suit the type.
std::unique_ptr<value_decoder> make_value_decoder(encoding method, physical_type type, std::size_t fixed_length,
                                                  std::string_view bytes);

}  // namespace phantomdb::formats::parquet
