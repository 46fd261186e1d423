/// @file Validates and converts vectors.
#pragma once

#include <phantomdb/value/array.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/packed/bits.hpp>
#include <phantomdb/value/packed/vectors.hpp>

#include <cmath>

namespace phantomdb::packed {

namespace {

constexpr float least_half_overflow = 65520;

float float_of_half(std::uint16_t half) {
    std::uint32_t const bits = half, sign = (bits & 0x8000) << 16;
    if ((bits & 0x7c00) == 0x7c00) return std::bit_cast<float>(sign | 0x7f800000 | bits << 13);
    return std::bit_cast<float>(sign | (bits & 0x7fff) << 13) * 0x1p112F;
}

/// Rounds ties to even.
std::uint16_t half_of_float(float number) {
    float const size = std::abs(number);
    auto bits = std::bit_cast<std::uint32_t>(size);
    if (size >= least_half_overflow) bits = 0x7c00;
    else if (size < 0x1p-14F) bits = static_cast<std::uint32_t>(std::rint(size * 0x1p24F));
    else bits = (bits - (112U << 23) + 0xfff + (bits >> 13 & 1)) >> 13;
    return static_cast<std::uint16_t>(std::signbit(number) ? bits | 0x8000 : bits);
}

void check_vector_element(type_id type, float element) {
    if (std::abs(element) < (type == type_id::halfvec ? least_half_overflow : HUGE_VALF)) return;
    std::string const name(facts(type).name);
    if (!std::isfinite(element))
        throw error(errc::data_exception,
                    (std::isnan(element) ? "NaN not allowed in " : "infinite value not allowed in ") + name);
    std::string text;
    append_float4_text(text, element);
    throw error(errc::numeric_value_out_of_range, in_quotes(text) + " is out of range for type " + name);
}

template <class T>
void append_vector_part(std::string& out, T const& part) {
    out.append(reinterpret_cast<char const*>(&part), sizeof part);
}

}  // namespace

std::size_t dimensions_of(type_id type, std::string_view stored) {
    if (type == type_id::sparsevec) return sparse_view(stored).dimensions();
    if (!is_vector(type)) return bit_length(stored);
    return stored.size() / (type == type_id::halfvec ? 2 : 4);
}

std::vector<float> elements_of(type_id type, std::string_view stored) {
    std::vector<float> elements(dimensions_of(type, stored));
    if (type == type_id::vector) {
        stored.copy(reinterpret_cast<char*>(elements.data()), elements.size() * sizeof(float));
    } else if (type == type_id::halfvec) {
        for (std::size_t i = 0; i < elements.size(); ++i) {
            std::uint16_t half = 0;
            std::memcpy(&half, &stored[2 * i], sizeof half);
            elements[i] = float_of_half(half);
        }
    } else if (type == type_id::sparsevec) {
        sparse_view const sparse(stored);
        for (std::size_t i = 0; i < sparse.size(); ++i) elements[sparse[i].position] = sparse[i].value;
    } else {
        for (std::size_t i = 0; i < elements.size(); ++i)
            elements[i] = static_cast<float>(stored[4 + i / 8] >> (7 - i % 8) & 1);
    }
    return elements;
}

float rounded_element(type_id type, float element) {
    return type == type_id::halfvec && !std::isnan(element) ? float_of_half(half_of_float(element)) : element;
}

void check_dimensions(type_id type, std::int64_t dimensions) {
    if (dimensions >= 1 && dimensions <= max_dimensions(type)) return;
    std::string const name(facts(type).name);
    if (dimensions < 1) throw error(errc::data_exception, name + " must have at least 1 dimension");
    throw error(errc::program_limit_exceeded,
                name + " cannot have more than " + std::to_string(max_dimensions(type)) + " dimensions");
}

void check_same_dimensions(type_id type, std::string_view a, std::string_view b) {
    std::size_t const left = dimensions_of(type, a), right = dimensions_of(type, b);
    if (left == right) return;
    std::string const what = is_vector(type) ? std::string(facts(type).name) + " dimensions " : "bit lengths ";
    throw error(errc::data_exception, "different " + what + std::to_string(left) + " and " + std::to_string(right));
}

std::string make_vector(type_id type, std::span<float const> elements) {
    check_dimensions(type, std::ssize(elements));
    for (float const element : elements) {
        if (!(std::abs(element) < least_half_overflow)) check_vector_element(type, element);
    }
    if (type == type_id::vector) return {reinterpret_cast<char const*>(elements.data()), elements.size_bytes()};
    if (type == type_id::sparsevec) {
        std::vector<sparse_element> sparse;
        for (std::size_t i = 0; i < elements.size(); ++i) {
            if (elements[i] != 0) sparse.push_back({static_cast<std::uint32_t>(i), elements[i]});
        }
        return make_sparse_vector(std::ssize(elements), sparse);
    }
    std::string stored;
    for (float const element : elements) append_vector_part(stored, half_of_float(element));
    return stored;
}

std::string make_sparse_vector(std::int64_t dimensions, std::span<sparse_element const> elements) {
    if (std::ssize(elements) > max_dimensions(type_id::vector))
        throw error(errc::program_limit_exceeded, "sparsevec cannot have more than 16000 non-zero elements");
    for (sparse_element const& element : elements) check_vector_element(type_id::sparsevec, element.value);
    check_dimensions(type_id::sparsevec, dimensions);
    std::string stored;
    append_vector_part(stored, static_cast<std::uint32_t>(dimensions));
    std::int64_t previous = -1;
    for (sparse_element const& element : elements) {
        if (element.value == 0) continue;
        if (element.position >= dimensions) throw error(errc::data_exception, "sparsevec index out of bounds");
        if (element.position < previous)
            throw error(errc::data_exception, "sparsevec indices must be in ascending order");
        if (element.position == previous)
            throw error(errc::data_exception, "sparsevec indices must not contain duplicates");
        previous = element.position;
        append_vector_part(stored, element);
    }
    return stored;
}

std::string cast_vector(std::string_view stored, type_id from, type_id to, arena& memory,
                        format_settings const& settings) {
    if (is_array(to)) {
        array_builder array(type_id::float4);
        for (float const element : elements_of(from, stored)) array.add(datum{double{element}});
        return array.take();
    }
    if (!is_array(from)) {
        check_dimensions(to, static_cast<std::int64_t>(dimensions_of(from, stored)));
        return make_vector(to, elements_of(from, stored));
    }
    array_value const array(stored);
    if (array.dimensions() > 1) throw error(errc::data_exception, "array must be 1-D");
    std::vector<float> elements(array.size());
    for (std::size_t i = 0; i < elements.size(); ++i) {
        if (array[i].null) throw error(errc::null_value_not_allowed, "array must not contain nulls");
        datum number = array[i].value;
        if (physical_of(element_of(from)) != physical::floating)
            number = cast(number, {element_of(from)}, {type_id::float4}, memory, settings);
        elements[i] = static_cast<float>(number.d);
    }
    return make_vector(to, elements);
}

}  // namespace phantomdb::packed
