/// @file Computes distances. As in pgvector, the sums have single precision.
#pragma once

#include <phantomdb/functions/vectors/distances.hpp>
#include <phantomdb/functions/vectors/kernels.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>

namespace phantomdb::vectors {

namespace {

/// Shows two vectors as arrays of floats. It leaves out the dimensions in which two sparse vectors are both zero.
class operand_pair {
public:
    operand_pair(type_id type, std::string_view left, std::string_view right)
        : a(left.data()), b(right.data()), size(left.size() / sizeof(float)) {
        packed::check_same_dimensions(type, left, right);
        if (type == type_id::vector) return;
        if (type == type_id::sparsevec) {
            merge(packed::sparse_view(left), packed::sparse_view(right));
        } else {
            left_ = packed::elements_of(type, left);
            right_ = packed::elements_of(type, right);
        }
        a = left_.data();
        b = right_.data();
        size = left_.size();
    }

    void const *a, *b;
    std::size_t size;

private:
    void merge(packed::sparse_view x, packed::sparse_view y) {
        left_.reserve(x.size() + y.size());
        right_.reserve(x.size() + y.size());
        for (std::size_t i = 0, j = 0; i < x.size() || j < y.size();) {
            std::uint32_t const in_x = i < x.size() ? x[i].position : UINT32_MAX,
                                in_y = j < y.size() ? y[j].position : UINT32_MAX;
            left_.push_back(in_x <= in_y ? x[i++].value : 0);
            right_.push_back(in_y <= in_x ? y[j++].value : 0);
        }
    }

    std::vector<float> left_, right_;
};

double bit_distance(metric kind, std::string_view a, std::string_view b) {
    packed::check_same_dimensions(type_id::bit, a, b);
    double both = 0, different = 0;
    for (std::size_t at = 4; at < a.size(); at += 8) {
        std::uint64_t x = 0, y = 0;
        a.copy(reinterpret_cast<char*>(&x), sizeof x, at);
        b.copy(reinterpret_cast<char*>(&y), sizeof y, at);
        both += std::popcount(x & y);
        different += std::popcount(x ^ y);
    }
    if (kind == metric::hamming) return different;
    return both == 0 ? 1 : 1 - both / (both + different);
}

}  // namespace

double squared_l2_distance(type_id type, std::string_view a, std::string_view b) {
    operand_pair const in(type, a, b);
    return kernels().squared_l2(in.a, in.b, in.size);
}

double distance(metric kind, type_id type, std::string_view a, std::string_view b) {
    if (kind == metric::hamming || kind == metric::jaccard) return bit_distance(kind, a, b);
    if (kind == metric::l2) return std::sqrt(squared_l2_distance(type, a, b));
    operand_pair const in(type, a, b);
    if (kind == metric::l1) return kernels().l1(in.a, in.b, in.size);
    auto const dot = [&](void const* x, void const* y) -> double { return kernels().dot(x, y, in.size); };
    if (kind == metric::inner_product) return -dot(in.a, in.b);
    double const similarity = dot(in.a, in.b) / std::sqrt(dot(in.a, in.a) * dot(in.b, in.b));
    return std::isnan(similarity) ? similarity : 1 - std::clamp(similarity, -1.0, 1.0);
}

}  // namespace phantomdb::vectors
