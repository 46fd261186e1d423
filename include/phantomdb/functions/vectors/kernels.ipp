/// @file Defines the SIMD loops. Lanes are passed by reference, because their ABI depends on the instruction set.
#pragma once

#include <phantomdb/env/processor.hpp>
#include <phantomdb/functions/vectors/kernels.hpp>

#include <cstring>

namespace phantomdb::vectors {

namespace {

constexpr std::size_t lanes = 8;
using float_lanes [[gnu::vector_size(32)]] = float;
using int_lanes [[gnu::vector_size(32)]] = std::int32_t;
using word_lanes [[gnu::vector_size(32)]] = std::uint32_t;
using short_lanes [[gnu::vector_size(16)]] = std::int16_t;

struct float_source {
    void const* data;

    [[gnu::always_inline]] void load(float_lanes& out, std::size_t at, std::size_t count = lanes) const {
        std::memcpy(&out, static_cast<char const*>(data) + at * sizeof(float), count * sizeof(float));
    }
};

struct coarse_source {
    void const* data;
    float scale;

    [[gnu::always_inline]] void load(float_lanes& out, std::size_t at, std::size_t count = lanes) const {
        short_lanes n{};
        std::memcpy(&n, static_cast<char const*>(data) + at * 2, count * 2);
        int_lanes const wide{n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7]};
        out = __builtin_convertvector(wide, float_lanes) * scale;
    }
};

enum class summand { product, squared_difference, absolute_difference };

template <summand Kind>
[[gnu::always_inline]] inline void add_lanes(float_lanes& sum, float_source a, auto b, std::size_t at,
                                             std::size_t count = lanes) {
    float_lanes x{}, y{};
    a.load(x, at, count);
    b.load(y, at, count);
    if constexpr (Kind == summand::product) x *= y;
    else x -= y;
    if constexpr (Kind == summand::squared_difference) x *= x;
    if constexpr (Kind == summand::absolute_difference)
        x = reinterpret_cast<float_lanes>(reinterpret_cast<int_lanes>(x) & INT32_MAX);
    sum += x;
}

template <summand Kind>
[[gnu::always_inline]] inline float sum_lanes(float_source a, auto b, std::size_t size) {
    float_lanes sum{}, second{}, third{}, fourth{};
    std::size_t at = 0;
    for (; at + 4 * lanes <= size; at += 4 * lanes) {
        add_lanes<Kind>(sum, a, b, at);
        add_lanes<Kind>(second, a, b, at + lanes);
        add_lanes<Kind>(third, a, b, at + 2 * lanes);
        add_lanes<Kind>(fourth, a, b, at + 3 * lanes);
    }
    sum = (sum + second) + (third + fourth);
    for (; at + lanes <= size; at += lanes) add_lanes<Kind>(sum, a, b, at);
    if (at < size) add_lanes<Kind>(sum, a, b, at, size - at);
    return ((sum[0] + sum[1]) + (sum[2] + sum[3])) + ((sum[4] + sum[5]) + (sum[6] + sum[7]));
}

template <summand Kind>
struct reduce_loop {
    [[gnu::always_inline]] static float run(void const* a, void const* b, std::size_t size) {
        return sum_lanes<Kind>({a}, float_source{b}, size);
    }
    [[gnu::always_inline]] static float run(float const* a, void const* b, float scale, std::size_t size) {
        return sum_lanes<Kind>({a}, coarse_source{b, scale}, size);
    }
};

struct quantize_loop {
    [[gnu::always_inline]] static void run(float const* a, void const* b, float scale, float step, std::size_t size,
                                           std::uint64_t* planes) {
        float const factor = 1 / step;
        for (std::size_t at = 0; at < size; at += word_bits, planes += query_bits) {
            word_lanes bits{};  // Byte `p` of each lane collects plane `p`.
#pragma GCC unroll 8
            for (unsigned t = 0; t < 8; ++t) {
                float_lanes x, y;
                float_source{a}.load(x, at + t * lanes);
                coarse_source{b, scale}.load(y, at + t * lanes);
                int_lanes level = __builtin_convertvector((x - y) * factor + 8.0F, int_lanes);
                level = ((level & ~(level >> 31)) | ((15 - level) >> 31)) & 15;
                bits |= (reinterpret_cast<word_lanes>(level) * 0x204081U & 0x01010101U) << t;
            }
            using byte_lanes [[gnu::vector_size(32)]] = unsigned char;
            auto const bytes = reinterpret_cast<byte_lanes>(bits);
            byte_lanes const by_plane =
                __builtin_shufflevector(bytes, bytes, 0, 4, 8, 12, 16, 20, 24, 28, 1, 5, 9, 13, 17, 21, 25, 29, 2, 6,
                                        10, 14, 18, 22, 26, 30, 3, 7, 11, 15, 19, 23, 27, 31);
            std::memcpy(planes, &by_plane, sizeof by_plane);
        }
    }
};

struct sign_loop {
    [[gnu::always_inline]] static void run(std::uint64_t const* planes, char const* codes, std::size_t words,
                                           std::size_t count, float* products) {
        float const all_equal = 7.5F * static_cast<float>(words * word_bits);
        for (std::size_t i = 0; i < count; ++i) {
            int ones = 0, twos = 0, fours = 0, eights = 0;
            for (std::uint64_t const* plane = planes; plane != planes + words * query_bits;
                 plane += query_bits, codes += 8) {
                __builtin_prefetch(codes + 512);
                std::uint64_t code = 0;
                std::memcpy(&code, codes, sizeof code);
                ones += __builtin_popcountll(code ^ plane[0]);
                twos += __builtin_popcountll(code ^ plane[1]);
                fours += __builtin_popcountll(code ^ plane[2]);
                eights += __builtin_popcountll(code ^ plane[3]);
            }
            products[i] = all_equal - static_cast<float>(ones + 2 * twos + 4 * fours + 8 * eights);
        }
    }
};

struct add_loop {
    [[gnu::always_inline]] static void run(float* sums, float const* elements, std::size_t size) {
        for (std::size_t at = 0; at < size; at += lanes) {
            float_lanes x, y;
            float_source{sums}.load(x, at);
            float_source{elements}.load(y, at);
            x += y;
            std::memcpy(sums + at, &x, sizeof x);
        }
    }
};

struct hadamard_loop {
    [[gnu::always_inline]] static void run(float* elements, float const* factors, std::size_t size) {
        float_lanes x, y;
        for (std::size_t at = 0; at < size; at += lanes) {
            float_source{elements}.load(x, at);
            float_source{factors}.load(y, at);
            x *= y;
            x = x * float_lanes{1, -1, 1, -1, 1, -1, 1, -1} + __builtin_shufflevector(x, x, 1, 0, 3, 2, 5, 4, 7, 6);
            x = x * float_lanes{1, 1, -1, -1, 1, 1, -1, -1} + __builtin_shufflevector(x, x, 2, 3, 0, 1, 6, 7, 4, 5);
            x = x * float_lanes{1, 1, 1, 1, -1, -1, -1, -1} + __builtin_shufflevector(x, x, 4, 5, 6, 7, 0, 1, 2, 3);
            std::memcpy(elements + at, &x, sizeof x);
        }
        for (std::size_t half = lanes; half < size; half *= 2) {
            for (std::size_t at = 0; at < size; at = (at + lanes + half) & ~half) {
                float_source{elements}.load(x, at);
                float_source{elements}.load(y, at + half);
                float_lanes const sum = x + y, difference = x - y;
                std::memcpy(elements + at, &sum, sizeof sum);
                std::memcpy(elements + at + half, &difference, sizeof difference);
            }
        }
    }
};

template <class Loop>
struct base_form {
    template <class Result, class... Arguments>
    static Result run(Arguments... arguments) {
        return Loop::run(arguments...);
    }
};

#if defined(__x86_64__)
template <class Loop>
struct avx2_form {
    template <class Result, class... Arguments>
    [[gnu::target("avx2,popcnt")]] static Result run(Arguments... arguments) {
        return Loop::run(arguments...);
    }
};
#endif

template <template <class> class Form>
constexpr kernel_set kernels_in{Form<reduce_loop<summand::product>>::run,
                                Form<reduce_loop<summand::squared_difference>>::run,
                                Form<reduce_loop<summand::absolute_difference>>::run,
                                Form<reduce_loop<summand::product>>::run,
                                Form<reduce_loop<summand::squared_difference>>::run,
                                Form<quantize_loop>::run,
                                Form<sign_loop>::run,
                                Form<hadamard_loop>::run,
                                Form<add_loop>::run};

}  // namespace

kernel_set const& base_kernels() { return kernels_in<base_form>; }

kernel_set const& kernels() {
#if defined(__x86_64__)
    if (env::can_use_avx2()) return kernels_in<avx2_form>;
#endif
    return base_kernels();
}

}  // namespace phantomdb::vectors
