#pragma once

#include <phantomdb/formats/parquet/integer_encodings.hpp>

#include <algorithm>
#include <bit>
#include <cstring>

namespace phantomdb::formats::parquet {
namespace {

/// Returns `width` bits, at most 64, which must lie within the bytes.
std::uint64_t packed_bits_at(std::string_view bytes, std::uint64_t bit, unsigned width) {
    if (width == 0) return 0;
    auto const first = static_cast<std::size_t>(bit / 8);
    auto const shift = static_cast<unsigned>(bit % 8);
    std::uint64_t word = 0;
    if (first + 8 <= bytes.size()) word = load<std::uint64_t>(bytes, first);
    else std::memcpy(&word, bytes.data() + first, bytes.size() - first);
    word >>= shift;
    if (shift + width > 64) word |= std::uint64_t{load<std::uint8_t>(bytes, first + 8)} << (64 - shift);
    return word & (~std::uint64_t{0} >> (64 - width));
}

void unpack_run(std::string_view bytes, std::uint64_t bit, unsigned width, std::span<std::uint32_t> out) {
    if ((bit + out.size() * width) / 8 + 8 > bytes.size()) {
        for (std::size_t i = 0; i < out.size(); ++i)
            out[i] = static_cast<std::uint32_t>(packed_bits_at(bytes, bit + i * width, width));
        return;
    }
    std::uint64_t const mask = (std::uint64_t{1} << width) - 1;
    for (std::uint32_t& value : out) {
        value = static_cast<std::uint32_t>(load<std::uint64_t>(bytes, bit / 8) >> (bit % 8) & mask);
        bit += width;
    }
}

/// Pads the last group with zeros, so only the last run may have a length that is no multiple of eight.
void append_packed_run(std::string& out, std::span<std::uint32_t const> values, unsigned width) {
    if (values.empty()) return;
    std::size_t const groups = (values.size() + 7) / 8;
    append_uleb128(out, groups * 2 + 1);
    std::size_t position = out.size();
    out.resize(position + groups * width);
    std::uint64_t pending = 0;
    unsigned pending_bits = 0;
    for (std::uint32_t const value : values) {
        pending |= std::uint64_t{value} << pending_bits;
        for (pending_bits += width; pending_bits >= 8; pending_bits -= 8, pending >>= 8)
            out[position++] = static_cast<char>(pending);
    }
    if (pending_bits > 0) out[position] = static_cast<char>(pending);
}

}  // namespace

hybrid_decoder::hybrid_decoder(std::string_view bytes, unsigned width) : in_(bytes), width_(width) {
    if (width > 32) throw_damaged("a page has an invalid bit width");
}

void hybrid_decoder::start_run() {
    std::uint64_t const head = in_.uleb128();
    if (head > UINT32_MAX) throw_damaged("a page has a run that is too long");
    is_packed_ = (head & 1) != 0;
    run_left_ = head >> 1;
    if (is_packed_) {
        // The bytes after the run let `unpack_run` load whole words. Some writers omit the padding of the last group.
        packed_ = in_.rest();
        std::uint64_t const size = in_.take(std::min<std::uint64_t>(run_left_ * width_, packed_.size())).size();
        run_left_ = width_ == 0 ? run_left_ * 8 : size * 8 / width_;
        bit_ = 0;
    } else {
        std::string_view const value = in_.take((width_ + 7) / 8);
        repeated_ = static_cast<std::uint32_t>(packed_bits_at(value, 0, static_cast<unsigned>(value.size() * 8)));
    }
}

void hybrid_decoder::read(std::span<std::uint32_t> out) {
    while (!out.empty()) {
        while (run_left_ == 0) start_run();
        auto const part = out.first(static_cast<std::size_t>(std::min<std::uint64_t>(run_left_, out.size())));
        if (is_packed_) {
            unpack_run(packed_, bit_, width_, part);
            bit_ += part.size() * width_;
        } else {
            std::ranges::fill(part, repeated_);
        }
        run_left_ -= part.size();
        out = out.subspan(part.size());
    }
}

void append_hybrid(std::string& out, std::span<std::uint32_t const> values, unsigned width) {
    // A repeated run pays if it saves more than its own header and that of the next packed run.
    std::size_t const least_run = std::max(8u, 32 / std::max(width, 1u));
    std::size_t unwritten = 0;
    for (std::size_t start = 0; start < values.size();) {
        std::size_t end = start + 1;
        while (end < values.size() && values[end] == values[start]) ++end;
        if (end - start < least_run) {
            start += 8;
            continue;
        }
        append_packed_run(out, values.subspan(unwritten, start - unwritten), width);
        append_uleb128(out, (end - start) * 2);
        out.append(reinterpret_cast<char const*>(&values[start]), (width + 7) / 8);
        unwritten = start = end;
    }
    append_packed_run(out, values.subspan(unwritten), width);
}

level_decoder::level_decoder(std::string_view bytes, unsigned max_level, bool is_bit_packed)
    : max_level_(max_level),
      is_bit_packed_(is_bit_packed),
      runs_(bytes, static_cast<unsigned>(std::bit_width(max_level))),
      bytes_(bytes) {}

void level_decoder::read(std::span<std::uint32_t> out) {
    if (is_bit_packed_) {
        auto const width = static_cast<std::size_t>(std::bit_width(max_level_));
        if (bit_ + out.size() * width > bytes_.size() * 8) throw_damaged("a page has too few levels");
        for (std::uint32_t& level : out) {
            level = 0;
            for (std::size_t const end = bit_ + width; bit_ < end; ++bit_)
                level = level << 1 | (load<std::uint8_t>(bytes_, bit_ / 8) >> (7 - bit_ % 8) & 1u);
        }
    } else {
        runs_.read(out);
    }
    std::uint32_t highest = 0;
    for (std::uint32_t const level : out) highest = std::max(highest, level);
    if (highest > max_level_) throw_damaged("a page has a level that its schema does not allow");
}

delta_decoder::delta_decoder(std::string_view bytes) : in_(bytes) {
    std::uint64_t const block_size = in_.uleb128();
    miniblock_count_ = in_.uleb128();
    unstarted_ = in_.uleb128();
    value_ = static_cast<std::uint64_t>(in_.zigzag());
    if (block_size == 0 || block_size > INT32_MAX || miniblock_count_ == 0 || miniblock_count_ > block_size ||
        block_size % (miniblock_count_ * 8) != 0)
        throw_damaged("a page has an invalid block size");
    miniblock_size_ = block_size / miniblock_count_;
    // The first value acts as a miniblock with a single delta of zero.
    miniblock_left_ = std::min<std::uint64_t>(unstarted_, 1);
    unstarted_ -= miniblock_left_;
}

void delta_decoder::start_miniblock() {
    if (unstarted_ == 0) throw_damaged("a page has too few values");
    if (widths_.empty()) {
        min_delta_ = static_cast<std::uint64_t>(in_.zigzag());
        widths_ = in_.take(miniblock_count_);
    }
    width_ = load<std::uint8_t>(widths_);
    widths_.remove_prefix(1);
    if (width_ > 64) throw_damaged("a page has an invalid bit width");
    miniblock_left_ = std::min(unstarted_, miniblock_size_);
    unstarted_ -= miniblock_left_;
    packed_ = in_.rest();
    bit_ = 0;
    std::uint64_t const used_bytes = in_.take((miniblock_left_ * width_ + 7) / 8).size();
    // Some writers omit the padding at the end of a page.
    in_.take(std::min<std::uint64_t>(miniblock_size_ * width_ / 8 - used_bytes, in_.rest().size()));
}

std::int64_t delta_decoder::next() {
    if (miniblock_left_ == 0) start_miniblock();
    --miniblock_left_;
    value_ += min_delta_ + packed_bits_at(packed_, bit_, width_);
    bit_ += width_;
    return static_cast<std::int64_t>(value_);
}

std::string_view delta_decoder::bytes_after() const {
    delta_decoder rest = *this;
    while (rest.unstarted_ > 0) rest.start_miniblock();
    return rest.in_.rest();
}

}  // namespace phantomdb::formats::parquet
