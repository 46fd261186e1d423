/// @file Defines the values of pgvector's types. All numbers are little-endian and finite.
///
///     vector       f32 for each dimension
///     halfvec      f16 for each dimension
///     sparsevec    u32 dimensions, then (u32 position from 0, f32) for each non-zero element, by position
#pragma once

#include <phantomdb/value/packed/forms.hpp>

#include <bit>
#include <cstring>
#include <span>
#include <vector>

namespace phantomdb::packed {

struct sparse_element {
    std::uint32_t position;
    float value;
};

/// Borrows a stored sparsevec.
class sparse_view {
public:
    explicit sparse_view(std::string_view stored) : stored_(stored) {}

    std::size_t dimensions() const { return load<std::uint32_t>(0); }
    std::size_t size() const { return stored_.size() / sizeof(sparse_element); }
    sparse_element operator[](std::size_t i) const { return load<sparse_element>(4 + i * sizeof(sparse_element)); }

private:
    template <class T>
    T load(std::size_t offset) const {
        T result;
        std::memcpy(&result, &stored_[offset], sizeof result);
        return result;
    }

    std::string_view stored_;
};

/// These also accept a bit string, whose elements are 0 and 1.
std::size_t dimensions_of(type_id type, std::string_view stored);
std::vector<float> elements_of(type_id type, std::string_view stored);

/// Returns the nearest number that the type can hold, which may be infinite.
float rounded_element(type_id type, float element);

// These throw pgvector's errors.
void check_dimensions(type_id type, std::int64_t dimensions);
void check_same_dimensions(type_id type, std::string_view a, std::string_view b);
std::string make_vector(type_id type, std::span<float const> elements);
/// The elements must be sorted by position. Zeros are dropped.
std::string make_sparse_vector(std::int64_t dimensions, std::span<sparse_element const> elements);
/// Converts between vector types and arrays of numbers.
std::string cast_vector(std::string_view stored, type_id from, type_id to, arena& memory, format_settings const&);

forms const& vector_forms(type_id type);

}  // namespace phantomdb::packed
