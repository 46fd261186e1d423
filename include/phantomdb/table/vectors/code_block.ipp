/// @file Encodes points, and estimates their scores.
#pragma once

#include <phantomdb/table/vectors/code_block.hpp>

#include <cmath>

namespace phantomdb::vectors {

coded_row::coded_row(std::string_view id, float const* elements, point const& centroid) : row(id) {
    std::size_t const size = centroid.size();
    code.reserve(size / 8);
    for (std::size_t at = 0; at < size; at += word_bits) {
        std::uint64_t signs = 0;
#pragma GCC unroll 64
        for (std::size_t i = 0; i < word_bits; ++i)
            signs |= std::uint64_t{elements[at + i] > centroid[at + i]} << (i % 8 * 8 + i / 8);
        code += bytes_of(signs);
    }
    float const sum = kernels().l1(elements, centroid.data(), size), dimensions = static_cast<float>(size);
    factors.squared_length = kernels().squared_l2(elements, centroid.data(), size);
    factors.gain = sum > 0 ? factors.squared_length / sum : 0;
    factors.deviation =
        std::sqrt(std::max(factors.gain * factors.gain * dimensions - factors.squared_length, 0.0F) / (dimensions - 1));
}

std::vector<std::string> make_code_blocks(std::span<coded_row const> rows) {
    constexpr std::size_t block_bytes = 3900;
    std::vector<std::string> blocks;
    while (!rows.empty()) {
        std::size_t count = 0;
        for (std::size_t bytes = 0; count < rows.size(); ++count) {
            bytes += rows[count].code.size() + sizeof(code_factors) + 2 + rows[count].row.size();
            if (count > 0 && bytes > block_bytes) break;
        }
        std::string& block = blocks.emplace_back(bytes_of(static_cast<std::uint16_t>(count)));
        for (coded_row const& member : rows.first(count)) block += member.code;
        for (coded_row const& member : rows.first(count)) block += bytes_of(member.factors);
        for (std::size_t end = 0; coded_row const& member : rows.first(count))
            block += bytes_of(static_cast<std::uint16_t>(end += member.row.size()));
        for (coded_row const& member : rows.first(count)) block += member.row;
        rows = rows.subspan(count);
    }
    return blocks;
}

void code_scorer::enter_partition(std::string_view centroid) {
    constexpr float step_in_deviations = 0.4F;  // The 16 levels then reach 3.2 standard deviations to each side.
    centroid_score_ = space_.score(query_, centroid);
    bool const is_product = space_.kind() == metric::inner_product;
    if (is_product && step_ != 0) return;  // A product uses the query itself, and a distance uses its residual.
    length_ = std::sqrt(is_product ? kernels().dot(query_.data(), query_.data(), query_.size()) : centroid_score_);
    step_ = std::max(step_in_deviations * length_ / std::sqrt(static_cast<float>(query_.size())), 1e-22F);
    kernels().quantize(query_.data(), &centroid[sizeof(float)], is_product ? 0 : load<float>(centroid), step_,
                       query_.size(), planes_.data());
}

std::span<float const> code_scorer::scores(code_block const& block) {
    kernels().sign_products(planes_.data(), block.codes(), query_.size() / word_bits, block.size(), scores_.data());
    float const squares = space_.kind() == metric::inner_product ? 0 : 1;
    float const base = centroid_score_, step = (1 + squares) * step_, spread = (1 + squares) * margin_ * length_;
    for (std::size_t i = 0; i < block.size(); ++i) {
        code_factors const row = block.factors(i);
        scores_[i] = base + squares * row.squared_length - (row.gain * step * scores_[i] + row.deviation * spread);
    }
    return std::span(scores_).first(block.size());
}

}  // namespace phantomdb::vectors
