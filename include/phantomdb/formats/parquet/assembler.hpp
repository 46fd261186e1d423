/// @file Defines `value_assembler`, which joins the entries of leaves into the arrays and jsonb values of nested columns.
#pragma once

#include <phantomdb/formats/parquet/column_reader.hpp>
#include <phantomdb/formats/parquet/schema.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <cstddef>
#include <memory>
#include <span>
#include <string>

namespace phantomdb::formats::parquet {

/// Assembles the nested values of one row. The first leaf of a field decides its shape, and the levels of every entry
/// are checked against that shape. Errors are `bad_copy_file_format` and `program_limit_exceeded`.
class value_assembler {
public:
    /// `readers` has an element for each leaf of the file, which may be null if its column is not assembled.
    explicit value_assembler(std::span<std::unique_ptr<column_reader> const> readers) : readers_(readers) {}

    /// Consumes a row's entries of a column that is not a leaf. The result borrows from `storage`.
    nullable_datum assemble(schema_field const& column, std::string& storage);

private:
    // Each `level` is the repetition level that the next entry of every leaf of the field must have.
    bool skip_if_null(schema_field const& field, unsigned level);
    void skip_entries(schema_field const& field, unsigned level);
    nullable_datum take_leaf(schema_field const& leaf, unsigned level);
    template <class Visit>
    void for_each_element(schema_field const& collection, unsigned level, Visit visit);
    void add_field(document_builder& out, schema_field const& field, unsigned level);
    void add_present_group(document_builder& out, schema_field const& group, unsigned level);
    void add_scalar(document_builder& out, sql_type type, datum value);
    std::string take_key(schema_field const& key, unsigned level);
    void charge(std::size_t bytes);

    std::span<std::unique_ptr<column_reader> const> readers_;
    std::size_t row_bytes_ = 0;
    bool has_embedded_json_ = false;
    document_builder document_;
};

}  // namespace phantomdb::formats::parquet
