#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/formats/parquet/column_reader.hpp>

#include <algorithm>
#include <bit>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

/// Takes one kind of levels from the front of a data page of version 1.
level_decoder take_v1_levels(byte_cursor& in, encoding method, unsigned max_level, std::size_t count) {
    if (max_level == 0) return {};
    if (method == encoding::rle) return {in.take_with_length(), max_level, false};
    if (method != encoding::bit_packed) throw_damaged("the levels of a page have an invalid encoding");
    return {in.take((count * static_cast<std::size_t>(std::bit_width(max_level)) + 7) / 8), max_level, true};
}

}  // namespace

column_reader::column_reader(byte_source const& file, column_chunk const& chunk, leaf_column& leaf,
                             memory_budget& budget)
    : max_definition_(leaf.max_definition),
      leaf_(leaf),
      budget_(budget),
      pages_(file, chunk, budget),
      chunk_entries_left_(chunk.entry_count) {}

void column_reader::decode_levels() {
    check_cancelled();
    while (page_entries_left_ == 0) read_page();
    entry_ = 0;
    entry_count_ = std::min(page_entries_left_, batch_size);
    page_entries_left_ -= entry_count_;
    auto const definitions = std::span(definitions_).first(entry_count_);
    if (leaf_.max_repetition > 0) repetition_decoder_.read(std::span(repetitions_).first(entry_count_));
    undecoded_values_ = entry_count_;
    if (max_definition_ == 0) return;
    definition_decoder_.read(definitions);
    undecoded_values_ = static_cast<std::size_t>(std::ranges::count(definitions, max_definition_));
}

void column_reader::decode_values() {
    std::span<datum> out = std::span(values_).first(undecoded_values_);
    if (value_encoding_ == encoding::rle_dictionary || value_encoding_ == encoding::plain_dictionary) {
        look_up_values(out);
    } else {
        if (!value_decoder_)
            value_decoder_ =
                make_value_decoder(value_encoding_, leaf_.type.stored(), leaf_.type.fixed_length(), value_bytes_);
        out = out.first(value_decoder_->read(out));
        value_memory_.reset();
        leaf_.type.convert(out, value_memory_);
    }
    value_ = 0;
    value_count_ = out.size();
    undecoded_values_ -= out.size();
}

void column_reader::look_up_values(std::span<datum> out) {
    if (!index_decoder_) {
        byte_cursor in(value_bytes_);
        unsigned const width = in.number<std::uint8_t>();
        index_decoder_.emplace(in.rest(), width);
    }
    std::array<std::uint32_t, batch_size> indexes;
    index_decoder_->read(std::span(indexes).first(out.size()));
    std::span<datum const> const dictionary = dictionary_;
    for (std::size_t i = 0; i < out.size(); ++i) {
        if (indexes[i] >= dictionary.size()) throw_damaged("a page refers to a value that its dictionary lacks");
        out[i] = dictionary[indexes[i]];
    }
}

void column_reader::read_page() {
    if (chunk_entries_left_ == 0) throw_damaged("a column has fewer values than its row group needs");
    page const source = pages_.next();
    switch (source.header.type) {
        case page_type::dictionary: return read_dictionary(source);
        case page_type::data:
        case page_type::data_v2: return start_data_page(source);
        case page_type::index: return;
    }
    throw_damaged("a page has an unknown type");
}

void column_reader::read_dictionary(page const& source) {
    if (std::exchange(has_dictionary_, true)) throw_damaged("a column chunk has two dictionaries");
    if (source.header.values != encoding::plain && source.header.values != encoding::plain_dictionary)
        throw_damaged("a dictionary has an invalid encoding");
    auto const count = static_cast<std::size_t>(source.header.entry_count);
    physical_type const stored = leaf_.type.stored();
    std::size_t const least_width = stored == physical_type::bytes ? 4 : plain_width(stored, leaf_.type.fixed_length());
    if (count > (stored == physical_type::boolean ? 2 : source.body.size() / least_width))
        throw_damaged("a dictionary has fewer values than it states");
    if (count == 0) return;
    budget_.charge(source.body.size() + count * sizeof(datum));
    dictionary_.resize(count);
    std::string_view const bytes = dictionary_memory_.copy(source.body);
    make_value_decoder(encoding::plain, stored, leaf_.type.fixed_length(), bytes)->read(dictionary_);
    for (std::span<datum> rest = dictionary_; !rest.empty();) {
        std::size_t const reserved_before = dictionary_memory_.reserved();
        std::size_t const size = std::min(rest.size(), batch_size);
        leaf_.type.convert(rest.first(size), dictionary_memory_);
        budget_.charge(dictionary_memory_.reserved() - reserved_before);
        rest = rest.subspan(size);
        check_cancelled();
    }
}

void column_reader::start_data_page(page const& source) {
    page_header const& header = source.header;
    if (header.entry_count > chunk_entries_left_) throw_damaged("a page has more values than its column chunk");
    chunk_entries_left_ -= header.entry_count;
    page_entries_left_ = static_cast<std::size_t>(header.entry_count);
    if (page_entries_left_ == 0) return;

    byte_cursor in(source.body);
    if (header.type == page_type::data) {
        repetition_decoder_ = take_v1_levels(in, header.repetition_encoding, leaf_.max_repetition, page_entries_left_);
        definition_decoder_ = take_v1_levels(in, header.definition_encoding, max_definition_, page_entries_left_);
    } else {
        auto const boundary = static_cast<std::size_t>(header.repetition_bytes);
        repetition_decoder_ = {source.levels.substr(0, boundary), leaf_.max_repetition, false};
        definition_decoder_ = {source.levels.substr(boundary), max_definition_, false};
    }
    value_encoding_ = header.values;
    value_bytes_ = in.rest();
    value_decoder_.reset();
    index_decoder_.reset();
}

}  // namespace phantomdb::formats::parquet
