/// @file Defines `column_reader`, which reads the levels and SQL values of one column chunk.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/formats/parquet/integer_encodings.hpp>
#include <phantomdb/formats/parquet/page_reader.hpp>
#include <phantomdb/formats/parquet/schema.hpp>
#include <phantomdb/formats/parquet/value_decoder.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::formats::parquet {

/// A cursor over the entries of a chunk, which decodes them in batches. A dictionary is converted to SQL values once.
/// The arguments of the constructor, except the chunk, must outlive it. After an error, it can only be destroyed.
class column_reader {
public:
    column_reader(byte_source const& file, column_chunk const& chunk, leaf_column& leaf, memory_budget& budget);

    sql_type type() const { return leaf_.type.sql(); }

    bool at_end() const { return entry_ == entry_count_ && page_entries_left_ == 0 && chunk_entries_left_ == 0; }

    // The next three functions throw `bad_copy_file_format` at the end of the chunk.

    unsigned repetition_level() {
        load_entry();
        return repetitions_[entry_];
    }
    unsigned definition_level() {
        load_entry();
        return definitions_[entry_];
    }
    /// Consumes the current entry. Its value is valid until the next call of any of these three functions.
    void take(nullable_datum& out) {
        load_entry();
        out.null = definitions_[entry_++] != max_definition_;
        if (out.null) return;
        if (value_ == value_count_) [[unlikely]]
            decode_values();
        out.value = values_[value_++];
    }

private:
    static constexpr std::size_t batch_size = 256;

    void load_entry() {
        if (entry_ == entry_count_) [[unlikely]]
            decode_levels();
    }
    void decode_levels();
    void decode_values();
    void look_up_values(std::span<datum> out);
    void read_page();
    void read_dictionary(page const& source);
    void start_data_page(page const& source);

    std::size_t entry_ = 0;
    std::size_t entry_count_ = 0;
    std::size_t value_ = 0;
    std::size_t value_count_ = 0;
    unsigned max_definition_;
    std::array<std::uint32_t, batch_size> definitions_{};
    std::array<datum, batch_size> values_;
    std::array<std::uint32_t, batch_size> repetitions_{};
    std::size_t undecoded_values_ = 0;  ///< It counts the values that the batch of levels still needs.
    arena value_memory_;

    leaf_column& leaf_;
    memory_budget& budget_;
    page_reader pages_;
    std::int64_t chunk_entries_left_;  ///< It counts the entries after the current page.
    std::size_t page_entries_left_ = 0;
    level_decoder repetition_decoder_;
    level_decoder definition_decoder_;
    encoding value_encoding_ = encoding::plain;
    std::string_view value_bytes_;
    // A page gets one of these decoders with its first value, because a page of NULLs may have no bytes for values.
    std::unique_ptr<value_decoder> value_decoder_;
    std::optional<hybrid_decoder> index_decoder_;

    bool has_dictionary_ = false;
    std::vector<datum> dictionary_;
    arena dictionary_memory_;
};

}  // namespace phantomdb::formats::parquet
