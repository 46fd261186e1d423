/// @file Rotates and scores points.
#pragma once

#include <phantomdb/table/vectors/space.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>
#include <numbers>

namespace phantomdb::vectors {

namespace {

float length_of(point const& elements) {
    return std::sqrt(kernels().dot(elements.data(), elements.data(), elements.size()));
}

}  // namespace

std::string make_coarse(std::span<float const> elements) {
    float greatest = 1e-30F;
    for (float const element : elements) greatest = std::max(greatest, std::abs(element));
    float const scale = greatest / INT16_MAX, factor = 1 / scale;
    std::string coarse(bytes_of(scale));
    coarse.resize(sizeof scale + 2 * elements.size());
    for (char* out = &coarse[sizeof scale]; float const element : elements) {
        auto const level = static_cast<std::int16_t>(element * factor + std::copysign(0.5F, element));
        std::memcpy(std::exchange(out, out + sizeof level), &level, sizeof level);
    }
    return coarse;
}

point point_of_coarse(std::string_view coarse) {
    auto const scale = load<float>(coarse);
    point elements((coarse.size() - sizeof scale) / 2);
    for (std::size_t i = 0; i < elements.size(); ++i)
        elements[i] = static_cast<float>(load<std::int16_t>(coarse, sizeof scale + 2 * i)) * scale;
    return elements;
}

float coarse_rounding(std::string_view coarse) {
    return load<float>(coarse) * std::sqrt(static_cast<float>(coarse.size()) / 2);
}

space::space(metric kind, sql_type type)
    : kind_(kind),
      type_(type),
      size_((static_cast<std::size_t>(type.modifier) + word_bits - 1) / word_bits * word_bits),
      block_(std::bit_floor(size_)),
      factors_(rounds * block_) {
    float const unit = 1 / std::sqrt(static_cast<float>(block_)), signed_units[] = {unit, -unit};
    std::uint64_t state = 1;
    for (float& factor : factors_) {
        state = state * 6364136223846793005U + 1442695040888963407U;
        factor = signed_units[state >> 63];
    }
}

section space::project(nullable_datum value, point& out) const {
    constexpr float longest = 1e15F, shortest = 1e-15F;
    if (value.null) return section::undefined;
    if (packed::dimensions_of(type_.id, value.value.t) != static_cast<std::size_t>(type_.modifier))
        return section::outliers;
    out = packed::elements_of(type_.id, value.value.t);
    float const length = length_of(out);
    if (length > longest) return section::outliers;
    if (length < shortest && std::ranges::any_of(out, [](float element) { return element != 0; }))
        return section::outliers;
    if (kind_ == metric::cosine) {
        if (length == 0) return section::undefined;
        for (float const factor = 1 / length; float& element : out) element *= factor;
    }
    out.resize(size_);
    // The transform needs a power of two, so it alternates between the two ends. A butterfly then mixes the halves.
    for (std::size_t round = 0; round < rounds; ++round) {
        kernels().hadamard(&out[round % 2 * (size_ - block_)], &factors_[round * block_], block_);
        if (block_ == size_ || round + 1 == rounds) continue;
        for (float *a = out.data(), *b = a + size_ / 2, *const end = b; a != end; ++a, ++b) {
            constexpr float unit = std::numbers::sqrt2_v<float> / 2;
            *b = (std::exchange(*a, (*a + *b) * unit) - *b) * unit;
        }
    }
    return section::inbox;
}

float space::score(point const& query, std::string_view coarse) const {
    if (coarse.size() != sizeof(float) + 2 * size_) throw_damaged();
    char const* const levels = &coarse[sizeof(float)];
    if (kind_ == metric::inner_product) return -kernels().coarse_dot(query.data(), levels, load<float>(coarse), size_);
    return squared_gap_to_coarse(query, coarse);
}

float space::least_score(point const& query, std::string_view coarse) const {
    float const rounding = coarse_rounding(coarse);
    if (kind_ == metric::inner_product) return score(query, coarse) - rounding * length_of(query);
    float const least = std::max(std::sqrt(score(query, coarse)) - rounding, 0.0F);
    return least * least;
}

float space::greatest_score(point const& query, double distance) const {
    constexpr double rounding = 2e-6;
    double const length = length_of(query);
    double greatest = distance;
    switch (kind_) {
        case metric::l1:  // The Euclidean distance is never greater.
        case metric::l2: greatest = (distance + rounding * length) * (distance + rounding * length); break;
        case metric::cosine: greatest = 2 * distance + rounding; break;
        case metric::hamming: greatest = distance + 0.5; break;
        // The union has at most the query's bits and the differing ones.
        case metric::jaccard:
            greatest = distance < 1 ? length * length * distance / (1 - distance) + 0.5 : HUGE_VAL;
            break;
        case metric::inner_product: break;
    }
    return static_cast<float>(std::isinf(greatest) ? greatest : greatest + rounding * std::abs(greatest));
}

}  // namespace phantomdb::vectors
