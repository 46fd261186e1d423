#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/formats/parquet/arrow_schema.hpp>
#include <phantomdb/formats/parquet/assembler.hpp>
#include <phantomdb/formats/parquet/names.hpp>
#include <phantomdb/formats/parquet/reader.hpp>

#include <algorithm>
#include <exception>
#include <utility>

namespace phantomdb::formats {
namespace parquet {
namespace {

file_metadata read_footer(byte_source const& file) {
    constexpr std::string_view encrypted_magic = "PARE";
    constexpr std::uint64_t tail_size = 4 + magic.size();
    std::string buffer;
    std::string_view const head = file.read(0, std::min<std::uint64_t>(file.size(), magic.size()), buffer);
    if (head == encrypted_magic) throw_encrypted();
    if (head != magic) throw error(errc::bad_copy_file_format, "the file is not a Parquet file");

    std::string_view tail;
    if (file.size() >= magic.size() + tail_size) tail = file.read(file.size() - tail_size, tail_size, buffer);
    if (!tail.ends_with(magic)) {
        throw error(errc::bad_copy_file_format, "the Parquet file is truncated: it has no footer")
            .with_hint("Check that the file was written or copied completely.");
    }
    auto const length = load<std::uint32_t>(tail);
    if (length > file.size() - tail_size - magic.size()) throw_damaged("its footer is longer than the file");
    file_metadata metadata = parse_footer(file.read(file.size() - tail_size - length, length, buffer));
    annotate_arrow_durations(metadata);
    return metadata;
}

/// Returns the bytes of the group's chunks.
std::uint64_t check_row_group(row_group const& group, std::vector<leaf_column> const& leaves, std::uint64_t file_size) {
    if (group.chunks.size() != leaves.size()) throw_damaged("a row group has other columns than the schema");
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < leaves.size(); ++i) {
        column_chunk const& chunk = group.chunks[i];
        if (chunk.type != leaves[i].type.stored()) throw_damaged("a column chunk has another type than the schema");
        bool const has_lists = leaves[i].max_repetition > 0 && group.row_count > 0;
        if (has_lists ? chunk.entry_count < group.row_count : chunk.entry_count != group.row_count)
            throw_damaged("a column chunk has another number of rows than its row group");
        auto const offset = static_cast<std::uint64_t>(chunk.first_offset());
        if (offset > file_size || static_cast<std::uint64_t>(chunk.compressed_bytes) > file_size - offset)
            throw_damaged("a column chunk extends past the end of the file");
        bytes += static_cast<std::uint64_t>(chunk.compressed_bytes);
    }
    return bytes;
}

class parquet_table_reader final : public table_reader {
public:
    explicit parquet_table_reader(std::shared_ptr<byte_source const> file) : file_(std::move(file)) {
        file_metadata metadata = read_footer(*file_);
        schema_ = interpret_schema(metadata);
        std::uint64_t const file_size = file_->size();
        std::uint64_t chunk_bytes = 0;
        for (row_group& group : metadata.row_groups) {
            // Some writers give an empty row group no chunks.
            if (group.row_count == 0 && group.chunks.empty()) continue;
            chunk_bytes += check_row_group(group, schema_.leaves, file_size);
            // Chunks that share their pages would make the work quadratic in the size of the file.
            if (chunk_bytes > file_size) throw_damaged("its column chunks overlap");
            row_count_ += static_cast<std::uint64_t>(group.row_count);
            if (group.row_count > 0) groups_.push_back(std::move(group));
        }
        // Early versions of parquet-rs leave the total at 0.
        if (metadata.row_count != 0 && std::cmp_not_equal(metadata.row_count, row_count_))
            throw_damaged("its row groups have another number of rows than the file");
        rewind(std::vector<bool>(schema_.columns.size(), true));
    }

    std::vector<file_column> const& columns() const override { return schema_.columns; }
    std::uint64_t row_count() const override { return row_count_; }

    std::vector<std::string> notes() const override {
        std::vector<std::string> notes = schema_.notes;
        for (schema_field const& field : schema_.fields) {
            auto const leaves = std::span(schema_.leaves).subspan(field.first_leaf, field.end_leaf - field.first_leaf);
            if (std::ranges::any_of(leaves, [](leaf_column const& leaf) { return leaf.type.has_lost_nanoseconds(); }))
                notes.push_back(column_label(field.name) + " has nanoseconds, which were rounded down to microseconds");
        }
        return notes;
    }

    void rewind(std::vector<bool> const& wanted) override {
        PHANTOMDB_ASSERT(wanted.size() == schema_.columns.size());
        wanted_.clear();
        for (std::size_t column = 0; column < wanted.size(); ++column) {
            if (wanted[column]) wanted_.push_back(column);
        }
        close_row_group();
        row_.assign(wanted.size(), {});
        nested_values_.resize(wanted.size());
        next_group_ = 0;
        group_rows_left_ = 0;
        failure_ = nullptr;
    }

    std::span<nullable_datum const> next_row() override {
        if (failure_) std::rethrow_exception(failure_);
        try {
            if (group_rows_left_ == 0 && !open_next_row_group()) return {};
            --group_rows_left_;
            pace_.step(16);
            for_each_column(flat_, [&](flat_column const& flat) { flat.reader->take(row_[flat.column]); });
            if (!nested_.empty()) assemble_nested_columns();
            if (group_rows_left_ == 0) require_all_entries_read();
        } catch (...) {
            failure_ = std::current_exception();
            throw;
        }
        return row_;
    }

private:
    struct flat_column {
        std::size_t column;
        column_reader* reader;
    };
    struct nested_column {
        std::size_t column;
        schema_field const* field;
    };

    /// Adds the name of the column to the errors of `visit`.
    template <class Column, class Visit>
    void for_each_column(std::vector<Column> const& columns, Visit visit) const {
        for (Column const& entry : columns) {
            try {
                visit(entry);
            } catch (error& failure) {
                name_column_in(failure, schema_.columns[entry.column].name);
                throw;
            }
        }
    }

    void assemble_nested_columns() {
        value_assembler assembler(readers_);
        for_each_column(nested_, [&](nested_column const& nested) {
            row_[nested.column] = assembler.assemble(*nested.field, nested_values_[nested.column]);
        });
    }

    /// The footer has already shown that each flat column has one entry for each row.
    void require_all_entries_read() const {
        for_each_column(nested_, [&](nested_column const& nested) {
            for (std::size_t leaf = nested.field->first_leaf; leaf < nested.field->end_leaf; ++leaf) {
                if (!readers_[leaf]->at_end()) throw_damaged("a column has more values than its row group needs");
            }
        });
    }

    void close_row_group() {
        flat_.clear();
        nested_.clear();
        readers_.clear();
        budget_ = {};
    }

    bool open_next_row_group() {
        close_row_group();
        if (next_group_ == groups_.size()) return false;
        row_group const& group = groups_[next_group_++];
        readers_.resize(schema_.leaves.size());
        for (std::size_t const column : wanted_) {
            schema_field const& field = schema_.fields[column];
            for (std::size_t leaf = field.first_leaf; leaf < field.end_leaf; ++leaf)
                readers_[leaf] =
                    std::make_unique<column_reader>(*file_, group.chunks[leaf], schema_.leaves[leaf], budget_);
            if (field.kind == field_kind::leaf) flat_.push_back({column, readers_[field.first_leaf].get()});
            else nested_.push_back({column, &field});
        }
        group_rows_left_ = group.row_count;
        return true;
    }

    std::shared_ptr<byte_source const> file_;
    file_schema schema_;
    std::vector<row_group> groups_;  ///< None of them is empty.
    std::uint64_t row_count_ = 0;

    std::vector<std::size_t> wanted_;
    std::size_t next_group_ = 0;
    std::int64_t group_rows_left_ = 0;
    memory_budget budget_;
    std::vector<std::unique_ptr<column_reader>> readers_;  ///< Each leaf of a wanted column has one.
    std::vector<flat_column> flat_;
    std::vector<nested_column> nested_;
    std::vector<nullable_datum> row_;
    std::vector<std::string> nested_values_;
    long_loop pace_;
    std::exception_ptr failure_;  ///< After an error, the columns are no longer at the same row.
};

}  // namespace
}  // namespace parquet

std::unique_ptr<table_reader> open_parquet(std::shared_ptr<byte_source const> file) {
    return std::make_unique<parquet::parquet_table_reader>(std::move(file));
}

}  // namespace phantomdb::formats
