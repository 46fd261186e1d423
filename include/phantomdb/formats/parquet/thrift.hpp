/// @file Defines a reader and a writer of Thrift's compact protocol, the encoding of Parquet's metadata.
///
/// A struct is a series of fields and a zero byte. A field begins with a byte that holds its type in the low half, and
/// the increase of its ID in the high half. If the increase is zero, the ID follows. A list begins with a byte that
/// holds the element type and the length; a length of 15 or more follows. Integers are zigzag varints.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/formats/parquet/bytes.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

enum class thrift_type : std::uint8_t {
    none,
    true_,
    false_,
    i8,
    i16,
    i32,
    i64,
    double_,
    binary,
    list,
    set,
    map,
    struct_,
    uuid,
};

/// Reads one struct from borrowed bytes. Each call consumes the current value, and throws `bad_copy_file_format` if
/// that has another type or is malformed. The reader allocates nothing, and its time is linear in the bytes.
class thrift_reader {
public:
    explicit thrift_reader(std::string_view bytes) : in_(bytes) {}

    std::string_view rest() const { return in_.rest(); }

    /// Calls `on_field` with the ID of each field, and skips the value if the call did not consume it.
    void read_struct(function_ref<void(int)> on_field);
    /// Calls `on_element` for each element, and skips the element if the call did not consume it.
    void read_list(function_ref<void()> on_element);
    bool read_bool();
    std::int32_t read_i32();
    std::int64_t read_i64();
    std::string_view read_binary();

private:
    void consume(thrift_type expected);
    void enter();
    void expect_element(unsigned type);
    void skip();
    void skip_map();

    byte_cursor in_;
    thrift_type current_ = thrift_type::struct_;
    int depth_ = 0;
};

/// Appends structs to a string that it borrows. The fields of a struct must be added in the order of their IDs.
class thrift_writer {
public:
    explicit thrift_writer(std::string& out) : out_(out) {}

    void add_bool(int id, bool value);
    void add_i8(int id, std::int8_t value);
    void add_i32(int id, std::int32_t value);
    void add_i64(int id, std::int64_t value);
    void add_binary(int id, std::string_view value);
    void add_struct(int id, function_ref<void()> add_fields);
    /// The caller then writes `size` elements with the functions below.
    void begin_list(int id, thrift_type element, std::size_t size);

    void write_integer(std::int64_t value);
    void write_binary(std::string_view value);
    void write_struct(function_ref<void()> add_fields);

private:
    void begin_field(int id, thrift_type type);

    std::string& out_;
    int last_id_ = 0;
};

}  // namespace phantomdb::formats::parquet
