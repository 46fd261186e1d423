/// @file Defines the metadata of a Parquet file, as far as the reader and the writer use it.
///
///     file          "PAR1", row groups, footer, length of the footer (4 bytes), "PAR1"
///     row group     a column chunk for each leaf of the schema
///     column chunk  an optional dictionary page, then data pages
///     page          header, then the compressed repetition levels, definition levels and values
///
/// The footer and the page headers are Thrift structs. The numbers of the enumerators are those of the format.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats::parquet {

inline constexpr std::string_view magic = "PAR1";

enum class physical_type : std::int32_t { boolean, int32, int64, int96, float32, float64, bytes, fixed_bytes };
enum class repetition : std::int32_t { required, optional, repeated };
enum class codec : std::int32_t { uncompressed, snappy, gzip, lzo, brotli, hadoop_lz4, zstd, lz4_raw };
enum class page_type : std::int32_t { data, index, dictionary, data_v2 };
enum class time_unit : std::int32_t { seconds, millis, micros, nanos };  ///< Only Arrow's durations have seconds.

enum class encoding : std::int32_t {
    plain = 0,
    plain_dictionary = 2,
    rle = 3,
    bit_packed = 4,
    delta_binary_packed = 5,
    delta_length_byte_array = 6,
    delta_byte_array = 7,
    rle_dictionary = 8,
    byte_stream_split = 9,
    alp = 10,
};

enum class logical_type : std::int32_t {
    none = 0,
    string = 1,
    map = 2,
    list = 3,
    enumeration = 4,
    decimal = 5,
    date = 6,
    time = 7,
    timestamp = 8,
    interval = 9,  ///< The format reserves this number, but has only a converted type for intervals.
    integer = 10,
    null = 11,
    json = 12,
    bson = 13,
    uuid = 14,
    float16 = 15,
    variant = 16,
    geometry = 17,
    geography = 18,
    duration = -1,  ///< This type comes from the Arrow schema, and is never written.
    unknown = -2,
};

/// A logical type with its parameters. The older converted types are translated to and from it.
struct annotation {
    logical_type type = logical_type::none;
    time_unit unit = time_unit::micros;
    bool is_utc = false;
    int bits = 0;
    bool is_signed = true;
    int precision = 0;
    int scale = 0;
};

/// The footer lists the schema's tree in preorder, starting with the root.
struct schema_element {
    std::string name;
    repetition occurs = repetition::required;
    std::int32_t child_count = 0;
    std::optional<physical_type> type;  ///< Groups have none.
    std::int32_t fixed_length = 0;
    annotation logical;
};

/// The bounds are PLAIN values, without the length of a byte array.
struct chunk_statistics {
    std::int64_t null_count = 0;
    std::optional<std::string> min;
    std::optional<std::string> max;
};

struct column_chunk {
    physical_type type = physical_type::boolean;
    codec compression = codec::uncompressed;
    std::int64_t entry_count = -1;  ///< It counts values, NULLs and empty lists.
    std::int64_t uncompressed_bytes = 0;
    std::int64_t compressed_bytes = -1;
    std::int64_t data_offset = -1;
    std::int64_t dictionary_offset = 0;  ///< It is 0 without a dictionary, and in some files with one.

    std::int64_t first_offset() const {
        return dictionary_offset > 0 && dictionary_offset < data_offset ? dictionary_offset : data_offset;
    }
};

struct row_group {
    std::int64_t row_count = -1;
    std::vector<column_chunk> chunks;
    std::vector<chunk_statistics> statistics;  ///< They are written for each chunk, but not read.
};

struct file_metadata {
    std::vector<schema_element> schema;
    std::int64_t row_count = -1;
    std::vector<row_group> row_groups;
    std::string created_by;
    std::string arrow_schema;  ///< It is in base64, and is read but not written.
};

struct page_header {
    page_type type = page_type::data;
    std::int32_t uncompressed_bytes = -1;
    std::int32_t compressed_bytes = -1;
    std::optional<std::uint32_t> crc;
    std::int32_t entry_count = -1;
    encoding values = encoding::plain;
    // Only version 1 of data pages has these.
    encoding definition_encoding = encoding::rle;
    encoding repetition_encoding = encoding::rle;
    // Only version 2 has these. It does not compress the levels.
    std::int32_t definition_bytes = 0;
    std::int32_t repetition_bytes = 0;
    bool is_compressed = true;
};

/// Checks the syntax and the required fields, but not whether the parts agree. Throws `bad_copy_file_format`,
/// `program_limit_exceeded`, and `feature_not_supported` for encryption and for chunks in other files.
file_metadata parse_footer(std::string_view bytes);
/// Parses the header at the front of `bytes`, and removes it. No size or count in the result is negative.
page_header parse_page_header(std::string_view& bytes);

/// Throws `feature_not_supported`.
[[noreturn]] void throw_encrypted();

std::string serialize_footer(file_metadata const& metadata);
/// The header must have a checksum, and belong to a dictionary page or to a data page of version 1.
void append_page_header(std::string& out, page_header const& header);

}  // namespace phantomdb::formats::parquet
