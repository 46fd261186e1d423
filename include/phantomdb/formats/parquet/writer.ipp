#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/config.hpp>
#include <phantomdb/formats/parquet/chunk_encoder.hpp>
#include <phantomdb/formats/parquet/compression.hpp>
#include <phantomdb/formats/parquet/names.hpp>
#include <phantomdb/formats/parquet/value_buffer.hpp>
#include <phantomdb/formats/parquet/writer.hpp>
#include <phantomdb/formats/spool.hpp>

#include <utility>

namespace phantomdb::formats {

/// Collects the values of a row group for each column, and encodes them when the group is full.
///
/// If the format of any column depends on its values, full groups go to the spool instead of the output. The spool
/// holds the finished pages of the other columns, and the compressed buffers of those whose format is still open.
class parquet_writer::state {
public:
    state(std::vector<file_column> columns, std::function<void(std::string_view)> write) : write_(std::move(write)) {
        if (columns.empty()) throw error(errc::feature_not_supported, "a Parquet file needs at least one column");
        std::vector<std::string> names;
        names.reserve(columns.size());
        for (file_column const& column : columns) names.push_back(column.name);
        names = parquet::distinct_names(std::move(names));
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (names[i] != columns[i].name)
                notes_.push_back("a repeated " + parquet::column_label(columns[i].name) + " is written as \"" +
                                 names[i] + "\"");
            columns_.push_back(
                {names[i], physical_of(columns[i].type.id), parquet::format_chooser(columns[i].type), {}});
            needs_spool_ = needs_spool_ || columns_.back().chooser.depends_on_values();
        }
    }

    void add_row(std::span<nullable_datum const> row) {
        PHANTOMDB_ASSERT(row.size() == columns_.size());
        std::size_t buffered_bytes = 0;
        for (std::size_t i = 0; i < row.size(); ++i) {
            output_column& column = columns_[i];
            if (!row[i].null) column.chooser.observe(row[i].value);
            parquet::append_buffered(column.buffer, column.storage, row[i]);
            buffered_bytes += column.buffer.size();
        }
        if (++buffered_rows_ < group_rows && buffered_bytes < group_bytes) return;
        if (needs_spool_) spool_group();
        else write_buffered_group();
    }

    void finish() {
        write_spooled_groups();
        if (buffered_rows_ > 0) write_buffered_group();
        metadata_.schema.push_back(
            {"schema", parquet::repetition::required, static_cast<std::int32_t>(columns_.size()), std::nullopt, 0, {}});
        for (output_column const& column : columns_) {
            parquet::column_format const format = column.chooser.choose();
            format.append_schema(metadata_.schema, column.name);
            if (!format.remark.empty()) notes_.push_back(parquet::column_label(column.name) + " " + format.remark);
        }
        metadata_.row_count = 0;
        for (parquet::row_group const& group : metadata_.row_groups) metadata_.row_count += group.row_count;
        metadata_.created_by = std::string("PhantomDB version ") + version_text;
        std::string footer = parquet::serialize_footer(metadata_);
        if (footer.size() > INT32_MAX)
            raise(errc::program_limit_exceeded, "the footer of the Parquet file exceeds 2 GB");
        parquet::append_number(footer, static_cast<std::uint32_t>(footer.size()));
        emit_bytes(footer.append(parquet::magic));
    }

    std::vector<std::string> const& notes() const { return notes_; }

private:
    static constexpr std::int64_t group_rows = 131'072;
    static constexpr std::size_t group_bytes = std::size_t{64} << 20;

    struct output_column {
        std::string name;
        physical storage;
        parquet::format_chooser chooser;
        std::string buffer;
    };
    struct spooled_chunk {
        std::size_t spooled_bytes = 0;
        std::size_t buffer_bytes = 0;      ///< It is the size before compression, if the chunk is not yet encoded.
        parquet::encoded_chunk encoded{};  ///< Its pages are in the spool.
    };
    struct spooled_group {
        std::int64_t row_count;
        std::vector<spooled_chunk> chunks;
    };

    static parquet::encoded_chunk encode(output_column const& column, std::string_view buffer) {
        try {
            return parquet::encode_chunk(column.chooser.choose(), buffer);
        } catch (error& failure) {
            parquet::name_column_in(failure, column.name);
            throw;
        }
    }

    /// A buffer keeps its memory unless it has more than its share, so that the total stays bounded.
    void clear_buffer(output_column& column) const {
        if (column.buffer.capacity() > 2 * group_bytes / columns_.size()) std::string().swap(column.buffer);
        column.buffer.clear();
    }

    /// Returns the offset of the bytes in the file.
    std::int64_t emit_bytes(std::string_view bytes) {
        if (offset_ == 0) {
            write_(parquet::magic);
            offset_ = std::ssize(parquet::magic);
        }
        write_(bytes);
        return std::exchange(offset_, offset_ + std::ssize(bytes));
    }

    void emit_chunk(parquet::encoded_chunk const& chunk, std::string_view pages) {
        parquet::row_group& group = metadata_.row_groups.back();
        parquet::column_chunk& placed = group.chunks.emplace_back(chunk.metadata);
        std::int64_t const start = emit_bytes(pages);
        if (placed.data_offset != 0) placed.dictionary_offset = start;
        placed.data_offset += start;
        group.statistics.push_back(chunk.statistics);
    }

    void write_buffered_group() {
        metadata_.row_groups.emplace_back().row_count = std::exchange(buffered_rows_, 0);
        for (output_column& column : columns_) {
            parquet::encoded_chunk const chunk = encode(column, column.buffer);
            emit_chunk(chunk, chunk.pages);
            clear_buffer(column);
        }
    }

    void spool_group() {
        spooled_groups_.push_back({std::exchange(buffered_rows_, 0), {}});
        for (output_column& column : columns_) {
            spooled_chunk& chunk = spooled_groups_.back().chunks.emplace_back();
            std::string bytes;
            if (column.chooser.depends_on_values()) {
                parquet::compress_snappy(column.buffer, bytes);
                chunk.buffer_bytes = column.buffer.size();
            } else {
                chunk.encoded = encode(column, column.buffer);
                bytes.swap(chunk.encoded.pages);
            }
            chunk.spooled_bytes = bytes.size();
            spool_.append(bytes);
            clear_buffer(column);
        }
    }

    void write_spooled_groups() {
        parquet::byte_cursor in(spool_.finish());
        std::string buffer;
        for (spooled_group const& group : spooled_groups_) {
            metadata_.row_groups.emplace_back().row_count = group.row_count;
            for (std::size_t i = 0; i < columns_.size(); ++i) {
                spooled_chunk const& spooled = group.chunks[i];
                std::string_view const bytes = in.take(spooled.spooled_bytes);
                if (!columns_[i].chooser.depends_on_values()) {
                    emit_chunk(spooled.encoded, bytes);
                    continue;
                }
                parquet::encoded_chunk const chunk = encode(
                    columns_[i], parquet::decompress(parquet::codec::snappy, bytes, spooled.buffer_bytes, buffer));
                emit_chunk(chunk, chunk.pages);
            }
        }
    }

    std::function<void(std::string_view)> write_;
    std::vector<output_column> columns_;
    std::int64_t buffered_rows_ = 0;
    std::int64_t offset_ = 0;
    parquet::file_metadata metadata_;
    std::vector<std::string> notes_;
    bool needs_spool_ = false;
    spool spool_;
    std::vector<spooled_group> spooled_groups_;
};

parquet_writer::parquet_writer(std::vector<file_column> columns, std::function<void(std::string_view)> write)
    : state_(std::make_unique<state>(std::move(columns), std::move(write))) {}
parquet_writer::parquet_writer(parquet_writer&&) noexcept = default;
parquet_writer& parquet_writer::operator=(parquet_writer&&) noexcept = default;
parquet_writer::~parquet_writer() = default;

void parquet_writer::add_row(std::span<nullable_datum const> row) { state_->add_row(row); }
void parquet_writer::finish() { state_->finish(); }
std::vector<std::string> const& parquet_writer::notes() const { return state_->notes(); }

}  // namespace phantomdb::formats
