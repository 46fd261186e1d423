/// @file Defines the binary form of COPY: rows to bytes, bytes to fields. Pure; no session needed.
///
///     header    "PGCOPY\n\377\r\n\0" · u32 flags · u32 length · so many bytes, skipped
///     row       i16 fields · for each: i32 length (-1: NULL) · the value as in value/binary_io.hpp
///     trailer   i16 -1
///
/// Numbers are big-endian.
#pragma once

#include <phantomdb/sql/copy/format.hpp>
#include <phantomdb/sql/session.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

inline constexpr std::string_view binary_copy_header{"PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0", 19};
inline constexpr std::string_view binary_copy_trailer = "\377\377";

/// `encoding` is the client's; null: UTF-8.
void append_binary_copy_row(std::string& out, std::vector<result_column> const& columns, row_block const& block,
                            std::size_t row, format_settings const& settings, text_encoding const* encoding);

/// Cuts a stream of untrusted bytes into rows of fields. Keeps one row at most beside the last input; a length claims no memory
/// before its bytes are there. Throws 22P04 for what the form does not allow.
class binary_copy_reader {
public:
    explicit binary_copy_reader(std::size_t columns) : columns_(columns) {}

    void feed(std::string_view bytes);
    void end() { has_ended_ = true; }
    /// The next row; false: there is none (yet, unless `end` was said). Fields are borrowed until the next `feed`.
    bool next(std::vector<copy_field>& fields);
    bool is_past_header() const { return part_ != part::header; }

private:
    enum class part : std::uint8_t { header, rows, after_trailer };

    bool read_header();
    /// Nothing if the bytes have yet to come; throws `complaint` if they never will.
    std::optional<std::string_view> take(std::size_t size, char const* complaint);
    std::optional<std::int32_t> take_number(std::size_t size, char const* complaint);

    std::size_t columns_;
    std::string input_;
    std::size_t row_begin_ = 0, at_ = 0;
    part part_ = part::header;
    bool has_ended_ = false;
};

}  // namespace phantomdb::sql
