#pragma once

#include <phantomdb/formats/file_format.hpp>
#include <phantomdb/formats/reading.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::formats {
namespace {

/// Each signature has a byte that text lacks or is long, so that no header of a CSV file matches it.
void refuse_unsupported_format(std::string_view head) {
    using namespace std::string_view_literals;
    constexpr char const *unpack = "Unpack it first, or use gzip, zstd or ZIP.",
                         *convert = "Export the table as Parquet or CSV.";
    constexpr char const* save = "Save the table as CSV or JSON.";
    struct signature {
        std::size_t offset;
        std::string_view bytes;
        char const *description, *hint;
    };
    constexpr signature signatures[] = {
        {0, "\xd0\xcf\x11\xe0"sv, "an old Excel workbook (xls), or a workbook with a password",
         "Save it as an xlsx workbook without a password."},
        {0, "\3757zXZ\0"sv, "compressed with xz", unpack},
        {4, "1AY&SY"sv, "compressed with bzip2", unpack},
        {0, "\x04\x22\x4d\x18"sv, "compressed with LZ4", unpack},
        {0, "\x1f\x9d"sv, "compressed with compress (.Z)", unpack},
        {0, "\xff\x06\0\0sNaPpY"sv, "compressed with Snappy", unpack},
        {0, "7z\xbc\xaf\x27\x1c"sv, "a 7z archive", unpack},
        {0, "Rar!\x1a\x07"sv, "a RAR archive", unpack},
        {0, "PK\x07\x08"sv, "a part of a split ZIP archive", "Unpack it first."},
        {257, "ustar\0"sv, "a tar archive", "Unpack it first."},
        {257, "ustar  \0"sv, "a tar archive", "Unpack it first."},
        {0, "ARROW1\0\0"sv, "in Arrow format (Feather)", convert},
        {0, "FEA1\0"sv, "in Arrow format (Feather)", convert},
        {0, "\xff\xff\xff\xff"sv, "an Arrow stream", convert},
        {0, "Obj\x01"sv, "in Avro format", convert},
        {0, "ORC\x11"sv, "in ORC format", convert},
        {0, "ORC\n\x06"sv, "in ORC format", convert},
        {0, "\x89HDF\r\n"sv, "in HDF5 format", convert},
        {8, "DUCK\x40\0"sv, "a DuckDB database", convert},
        {4, "Standard Jet DB\0"sv, "an Access database", convert},
        {4, "Standard ACE DB\0"sv, "an Access database", convert},
        {0, "PGDMP\x01"sv, "an archive of pg_dump", "Load it with pg_restore."},
        {0, "%PDF-"sv, "a PDF document", save},
        {0, "<?xml"sv, "XML", save},
        {0, "<!DOCTYPE"sv, "HTML", save},
        {0, "<!doctype"sv, "HTML", save},
        {0, "<html"sv, "HTML", save},
        {0, "\x89PNG\r\n"sv, "a PNG image", ""},
        {0, "\xff\xd8\xff"sv, "a JPEG image", ""}};
    for (auto const& [offset, bytes, description, hint] : signatures) {
        if (offset < head.size() && head.substr(offset).starts_with(bytes))
            refuse_input(std::string("the file is ") + description + ", which is not supported", hint);
    }
}

}  // namespace

file_format detect_format(byte_source const& source) {
    using namespace std::string_view_literals;
    std::string buffer, tail_buffer;
    std::string_view const head = source.read(0, std::min<std::uint64_t>(source.size(), 512), buffer);
    if (head.starts_with("\x1f\x8b")) return file_format::gzip;
    bool const is_skippable_frame = head.size() > 3 && (head[0] & 0xf0) == 0x50 && head.substr(1, 3) == "\x2a\x4d\x18";
    if (head.starts_with("\x28\xb5\x2f\xfd") || is_skippable_frame) return file_format::zstd;
    if (head.starts_with("PK\x03\x04") || head.starts_with("PK\x05\x06")) return file_format::zip;
    if (head.starts_with("SQLite format 3\0"sv)) return file_format::sqlite;
    if (head.starts_with("PAR1") || head.starts_with("PARE")) {
        // A heading may begin with these letters too. A page header or the footer's length tells them apart.
        std::string_view const tail = source.size() < 12 ? "" : source.read(source.size() - 8, 8, tail_buffer);
        if (head.starts_with("PAR1\x15") || (tail.ends_with(head.substr(0, 4)) && tail[3] < '\t'))
            return file_format::parquet;
    }
    refuse_unsupported_format(head);
    return file_format::text;
}

}  // namespace phantomdb::formats
