/// @file Defines `file_schema`, the columns of a Parquet file as trees of lists, maps, structs and leaves.
///
/// Only leaves are stored. Each entry of a leaf has two levels. The definition level counts the optional and repeated
/// fields on its path that are present. The repetition level says which repeated field on the path starts a new
/// element, and is 0 at the start of a row.
#pragma once

#include <phantomdb/formats/parquet/leaf_type.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>
#include <phantomdb/formats/table_reader.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::formats::parquet {

struct leaf_column {
    leaf_type type;
    unsigned max_definition;
    unsigned max_repetition;
};

enum class field_kind : std::uint8_t { leaf, list, map, structure };

struct schema_field {
    field_kind kind = field_kind::leaf;
    std::string name;
    /// The field is NULL at a lower definition level. A list or map is empty at exactly this level.
    unsigned definition = 0;
    bool is_optional = false;
    /// In a list or map, the elements after the first start with this repetition level.
    unsigned repetition_level = 0;
    /// The field has the leaves from `first_leaf` up to but excluding `end_leaf`, and has at least one.
    std::size_t first_leaf = 0;
    std::size_t end_leaf = 0;
    /// A list has its element, and a map has its key and perhaps its value.
    std::vector<schema_field> children;

    bool is_sql_array() const { return kind == field_kind::list && children.front().kind == field_kind::leaf; }
};

struct file_schema {
    std::vector<file_column> columns;
    std::vector<schema_field> fields;  ///< Each column has one.
    std::vector<leaf_column> leaves;
    std::vector<std::string> notes;
};

/// Throws `bad_copy_file_format`, `program_limit_exceeded`, and `feature_not_supported` for a group without fields.
file_schema interpret_schema(file_metadata const& metadata);

}  // namespace phantomdb::formats::parquet
