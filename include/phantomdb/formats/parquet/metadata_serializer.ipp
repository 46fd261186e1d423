/// @file Serializes the footer and the page headers. The numbers are the field IDs of the format's parquet.thrift.
#pragma once

#include <phantomdb/formats/parquet/converted_types.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/formats/parquet/thrift.hpp>

#include <algorithm>
#include <span>

namespace phantomdb::formats::parquet {
namespace {

using leaf_path = std::vector<std::string_view>;

template <class Enum>
void add_enum_field(thrift_writer& out, int id, Enum value) {
    out.add_i32(id, static_cast<std::int32_t>(value));
}

void add_logical_parameters(thrift_writer& out, annotation const& logical) {
    if (logical.type == logical_type::decimal) {
        out.add_i32(1, logical.scale);
        out.add_i32(2, logical.precision);
    } else if (logical.type == logical_type::integer) {
        out.add_i8(1, static_cast<std::int8_t>(logical.bits));
        out.add_bool(2, logical.is_signed);
    } else if (logical.type == logical_type::time || logical.type == logical_type::timestamp) {
        out.add_bool(1, logical.is_utc);
        out.add_struct(2, [&] { out.add_struct(static_cast<int>(logical.unit), [] {}); });
    }
}

void add_schema_element(thrift_writer& out, schema_element const& element, bool is_root) {
    annotation const& logical = element.logical;
    if (element.type) add_enum_field(out, 1, *element.type);
    if (element.type == physical_type::fixed_bytes) out.add_i32(2, element.fixed_length);
    if (!is_root) add_enum_field(out, 3, element.occurs);
    out.add_binary(4, element.name);
    if (!element.type) out.add_i32(5, element.child_count);
    // The format asks for a converted type even if a time is not in UTC.
    auto const converted = std::ranges::find_if(converted_types, [&](annotation const& other) {
        return other.type == logical.type && other.unit == logical.unit && other.bits == logical.bits &&
               other.is_signed == logical.is_signed;
    });
    if (converted != converted_types.end())
        out.add_i32(6, static_cast<std::int32_t>(converted - converted_types.begin()));
    if (logical.type == logical_type::decimal) {
        out.add_i32(7, logical.scale);
        out.add_i32(8, logical.precision);
    }
    if (logical.type == logical_type::none || logical.type == logical_type::interval) return;
    out.add_struct(
        10, [&] { out.add_struct(static_cast<int>(logical.type), [&] { add_logical_parameters(out, logical); }); });
}

/// Removes the subtree at the front of `schema`, and appends the paths of its leaves.
void collect_leaf_paths(std::span<schema_element const>& schema, leaf_path path, std::vector<leaf_path>& paths) {
    schema_element const& element = schema.front();
    schema = schema.subspan(1);
    path.emplace_back(element.name);
    if (element.type) paths.push_back(path);
    for (std::int32_t child = 0; child < element.child_count; ++child) collect_leaf_paths(schema, path, paths);
}

void add_chunk_metadata(thrift_writer& out, column_chunk const& chunk, chunk_statistics const& statistics,
                        leaf_path const& path) {
    bool const has_dictionary = chunk.dictionary_offset != 0;
    add_enum_field(out, 1, chunk.type);
    out.begin_list(2, thrift_type::i32, has_dictionary ? 3 : 2);
    out.write_integer(static_cast<int>(encoding::plain));
    out.write_integer(static_cast<int>(encoding::rle));
    if (has_dictionary) out.write_integer(static_cast<int>(encoding::rle_dictionary));
    out.begin_list(3, thrift_type::binary, path.size());
    for (std::string_view const name : path) out.write_binary(name);
    add_enum_field(out, 4, chunk.compression);
    out.add_i64(5, chunk.entry_count);
    out.add_i64(6, chunk.uncompressed_bytes);
    out.add_i64(7, chunk.compressed_bytes);
    out.add_i64(9, chunk.data_offset);
    if (has_dictionary) out.add_i64(11, chunk.dictionary_offset);
    out.add_struct(12, [&] {
        out.add_i64(3, statistics.null_count);
        if (!statistics.min || !statistics.max) return;
        out.add_binary(5, *statistics.max);
        out.add_binary(6, *statistics.min);
    });
}

void add_row_group(thrift_writer& out, row_group const& group, std::vector<leaf_path> const& paths) {
    std::int64_t uncompressed_bytes = 0;
    std::int64_t compressed_bytes = 0;
    out.begin_list(1, thrift_type::struct_, group.chunks.size());
    for (std::size_t i = 0; i < group.chunks.size(); ++i) {
        out.write_struct([&] {
            out.add_i64(2, 0);
            out.add_struct(3, [&] { add_chunk_metadata(out, group.chunks[i], group.statistics[i], paths[i]); });
        });
        uncompressed_bytes += group.chunks[i].uncompressed_bytes;
        compressed_bytes += group.chunks[i].compressed_bytes;
    }
    out.add_i64(2, uncompressed_bytes);
    out.add_i64(3, group.row_count);
    out.add_i64(5, group.chunks.front().first_offset());
    out.add_i64(6, compressed_bytes);
}

}  // namespace

std::string serialize_footer(file_metadata const& metadata) {
    std::vector<leaf_path> paths;
    for (auto fields = std::span(metadata.schema).subspan(1); !fields.empty();) collect_leaf_paths(fields, {}, paths);

    std::string bytes;
    thrift_writer out(bytes);
    out.write_struct([&] {
        out.add_i32(1, 1);
        out.begin_list(2, thrift_type::struct_, metadata.schema.size());
        for (schema_element const& element : metadata.schema)
            out.write_struct([&] { add_schema_element(out, element, &element == &metadata.schema.front()); });
        out.add_i64(3, metadata.row_count);
        out.begin_list(4, thrift_type::struct_, metadata.row_groups.size());
        for (row_group const& group : metadata.row_groups) out.write_struct([&] { add_row_group(out, group, paths); });
        out.add_binary(6, metadata.created_by);
        // Readers use the statistics only if each column declares that they follow the order of its type.
        out.begin_list(7, thrift_type::struct_, paths.size());
        for (std::size_t i = 0; i < paths.size(); ++i) out.write_struct([&] { out.add_struct(1, [] {}); });
    });
    return bytes;
}

void append_page_header(std::string& out, page_header const& header) {
    bool const is_dictionary = header.type == page_type::dictionary;
    thrift_writer fields(out);
    fields.write_struct([&] {
        add_enum_field(fields, 1, header.type);
        fields.add_i32(2, header.uncompressed_bytes);
        fields.add_i32(3, header.compressed_bytes);
        fields.add_i32(4, static_cast<std::int32_t>(*header.crc));
        fields.add_struct(is_dictionary ? 7 : 5, [&] {
            fields.add_i32(1, header.entry_count);
            add_enum_field(fields, 2, header.values);
            if (is_dictionary) return;
            add_enum_field(fields, 3, header.definition_encoding);
            add_enum_field(fields, 4, header.repetition_encoding);
        });
    });
}

}  // namespace phantomdb::formats::parquet
