/// @file Parses the footer and the page headers. The case labels are the field IDs of the format's parquet.thrift.
#pragma once

#include <phantomdb/formats/parquet/converted_types.hpp>
#include <phantomdb/formats/parquet/limits.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/formats/parquet/thrift.hpp>

#include <utility>

namespace phantomdb::formats::parquet {
namespace {

template <class Enum>
Enum read_known_enum(thrift_reader& in, Enum last) {
    std::int32_t const number = in.read_i32();
    if (number < 0 || number > static_cast<std::int32_t>(last)) throw_damaged("its schema has an invalid field");
    return static_cast<Enum>(number);
}

void parse_time_parameter(thrift_reader& in, int id, annotation& logical) {
    if (id == 1) logical.is_utc = in.read_bool();
    if (id != 2) return;
    in.read_struct([&](int unit) {
        if (unit >= 1 && unit <= static_cast<int>(time_unit::nanos)) logical.unit = static_cast<time_unit>(unit);
        else logical.type = logical_type::unknown;
    });
}

annotation parse_logical_type(thrift_reader& in) {
    annotation logical;
    in.read_struct([&](int member) {
        bool const is_known = member >= 1 && member <= static_cast<int>(logical_type::geography) &&
                              member != static_cast<int>(logical_type::interval);
        logical.type = is_known ? static_cast<logical_type>(member) : logical_type::unknown;
        if (!is_known) return;
        in.read_struct([&](int id) {
            if (logical.type == logical_type::decimal) {
                if (id == 1) logical.scale = in.read_i32();
                if (id == 2) logical.precision = in.read_i32();
            } else if (logical.type == logical_type::integer) {
                if (id == 1) logical.bits = in.read_i32();
                if (id == 2) logical.is_signed = in.read_bool();
            } else if (logical.type == logical_type::time || logical.type == logical_type::timestamp) {
                parse_time_parameter(in, id, logical);
            }
        });
    });
    return logical;
}

annotation parse_converted_type(thrift_reader& in) {
    auto const number = static_cast<std::uint32_t>(in.read_i32());
    return number < converted_types.size() ? converted_types[number] : annotation{.type = logical_type::unknown};
}

schema_element parse_schema_element(thrift_reader& in) {
    schema_element element;
    annotation converted;
    int precision = 0;
    int scale = 0;
    in.read_struct([&](int id) {
        switch (id) {
            case 1: element.type = read_known_enum(in, physical_type::fixed_bytes); break;
            case 2: element.fixed_length = in.read_i32(); break;
            case 3: element.occurs = read_known_enum(in, repetition::repeated); break;
            case 4: element.name = in.read_binary(); break;
            case 5: element.child_count = in.read_i32(); break;
            case 6: converted = parse_converted_type(in); break;
            case 7: scale = in.read_i32(); break;
            case 8: precision = in.read_i32(); break;
            case 10: element.logical = parse_logical_type(in); break;
            default: break;
        }
    });
    bool const lacks_logical =
        element.logical.type == logical_type::none || element.logical.type == logical_type::unknown;
    if (lacks_logical && converted.type != logical_type::none) {
        element.logical = converted;
        element.logical.precision = precision;
        element.logical.scale = scale;
    }
    return element;
}

void parse_chunk_metadata(thrift_reader& in, column_chunk& chunk) {
    in.read_struct([&](int id) {
        switch (id) {
            case 1: chunk.type = read_known_enum(in, physical_type::fixed_bytes); break;
            case 4: chunk.compression = static_cast<codec>(in.read_i32()); break;
            case 5: chunk.entry_count = in.read_i64(); break;
            case 6: chunk.uncompressed_bytes = in.read_i64(); break;
            case 7: chunk.compressed_bytes = in.read_i64(); break;
            case 9: chunk.data_offset = in.read_i64(); break;
            case 11: chunk.dictionary_offset = in.read_i64(); break;
            default: break;
        }
    });
}

column_chunk parse_column_chunk(thrift_reader& in) {
    column_chunk chunk;
    in.read_struct([&](int id) {
        if (id == 1 && !in.read_binary().empty()) {
            throw error(errc::feature_not_supported, "the Parquet file only describes data in other files")
                .with_hint("Read the data files instead of their summary file.");
        }
        if (id == 3) parse_chunk_metadata(in, chunk);
        if (id == 8 || id == 9) throw_encrypted();
    });
    if (chunk.entry_count < 0 || chunk.compressed_bytes < 0 || chunk.data_offset < 0)
        throw_damaged("a column chunk has no valid size or position");
    return chunk;
}

row_group parse_row_group(thrift_reader& in) {
    row_group group;
    in.read_struct([&](int id) {
        if (id == 1) in.read_list([&] { group.chunks.push_back(parse_column_chunk(in)); });
        if (id == 3) group.row_count = in.read_i64();
    });
    if (group.row_count < 0) throw_damaged("a row group has no valid number of rows");
    if (group.row_count > max_group_rows)
        throw_past_limit("a row group of more than " + std::to_string(max_group_rows) + " rows");
    return group;
}

void parse_key_value(thrift_reader& in, file_metadata& metadata) {
    std::string_view key;
    in.read_struct([&](int id) {
        if (id == 1) key = in.read_binary();
        if (id == 2 && key == "ARROW:schema") metadata.arrow_schema = in.read_binary();
    });
}

/// Parses the part of a header that belongs to a data page of version 1 or to a dictionary page.
void parse_page_fields(thrift_reader& in, page_header& header, page_type type) {
    in.read_struct([&](int id) {
        if (id == 1) header.entry_count = in.read_i32();
        if (id == 2) header.values = static_cast<encoding>(in.read_i32());
        if (type != page_type::data) return;
        if (id == 3) header.definition_encoding = static_cast<encoding>(in.read_i32());
        if (id == 4) header.repetition_encoding = static_cast<encoding>(in.read_i32());
    });
}

void parse_page_v2_fields(thrift_reader& in, page_header& header) {
    in.read_struct([&](int id) {
        switch (id) {
            case 1: header.entry_count = in.read_i32(); break;
            case 4: header.values = static_cast<encoding>(in.read_i32()); break;
            case 5: header.definition_bytes = in.read_i32(); break;
            case 6: header.repetition_bytes = in.read_i32(); break;
            case 7: header.is_compressed = in.read_bool(); break;
            default: break;
        }
    });
}

}  // namespace

void throw_encrypted() {
    throw error(errc::feature_not_supported, "encrypted Parquet files are not supported")
        .with_hint("Decrypt the file with the program that wrote it.");
}

file_metadata parse_footer(std::string_view bytes) {
    file_metadata metadata;
    thrift_reader in(bytes);
    auto const add_element = [&] {
        if (metadata.schema.size() > max_schema_fields)
            throw_past_limit("more than " + std::to_string(max_schema_fields) + " fields");
        metadata.schema.push_back(parse_schema_element(in));
    };
    in.read_struct([&](int id) {
        switch (id) {
            case 2: in.read_list(add_element); break;
            case 3: metadata.row_count = in.read_i64(); break;
            case 4: in.read_list([&] { metadata.row_groups.push_back(parse_row_group(in)); }); break;
            case 5: in.read_list([&] { parse_key_value(in, metadata); }); break;
            case 6: metadata.created_by = in.read_binary(); break;
            case 8: throw_encrypted();
            default: break;
        }
    });
    if (metadata.schema.empty() || metadata.row_count < 0) throw_damaged("its footer is incomplete");
    return metadata;
}

page_header parse_page_header(std::string_view& bytes) {
    page_header header;
    thrift_reader in(bytes);
    in.read_struct([&](int id) {
        switch (id) {
            case 1: header.type = static_cast<page_type>(in.read_i32()); break;
            case 2: header.uncompressed_bytes = in.read_i32(); break;
            case 3: header.compressed_bytes = in.read_i32(); break;
            case 4: header.crc = static_cast<std::uint32_t>(in.read_i32()); break;
            case 5: parse_page_fields(in, header, page_type::data); break;
            case 6: header.entry_count = 0; break;
            case 7: parse_page_fields(in, header, page_type::dictionary); break;
            case 8: parse_page_v2_fields(in, header); break;
            default: break;
        }
    });
    if (header.uncompressed_bytes < 0 || header.compressed_bytes < 0 || header.entry_count < 0 ||
        header.definition_bytes < 0 || header.repetition_bytes < 0)
        throw_damaged("a page header has no valid size or count");
    bytes = in.rest();
    return header;
}

}  // namespace phantomdb::formats::parquet
