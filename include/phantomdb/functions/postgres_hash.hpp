/// @file Defines the hash that PostgreSQL computes on little-endian machines. It is a variant of Bob Jenkins's lookup3.
///
/// Applications store its values and derive lock keys from them. PhantomDB's own hash tables use value/hash.hpp.
#pragma once

#include <phantomdb/base/cancellation.hpp>

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace phantomdb {

class postgres_hash {
public:
    /// With the seed 0, the lower half is the 32-bit hash.
    static std::uint64_t of(std::string_view bytes, std::uint64_t seed) {
        postgres_hash hash(bytes.size());
        if (seed != 0) {
            hash.words_[0] += static_cast<std::uint32_t>(seed >> 32);
            hash.words_[1] += static_cast<std::uint32_t>(seed);
            hash.mix();
        }
        for (long_loop pace; bytes.size() >= block_bytes; bytes.remove_prefix(block_bytes)) {
            pace.step(block_bytes);
            for (std::size_t i = 0; i < block_bytes; ++i) hash.add(i, bytes[i]);
            hash.mix();
        }
        // The last block leaves out the lowest byte of the third word.
        for (std::size_t i = 0; i < bytes.size(); ++i) hash.add(i < 8 ? i : i + 1, bytes[i]);
        return hash.finish();
    }

    /// Equal integers have the same hash, whatever their width.
    static std::uint64_t of(std::int64_t number, std::uint64_t seed) {
        std::int64_t const folded = number ^ ((number < 0 ? ~number : number) >> 32);
        std::array<char, 4> bytes{};
        for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(folded >> (8 * i));
        return of(std::string_view(bytes.data(), bytes.size()), seed);
    }

private:
    static constexpr std::size_t block_bytes = 12;

    explicit postgres_hash(std::size_t size) { words_.fill(static_cast<std::uint32_t>(0x9e3779b9 + size + 3923095)); }

    std::uint32_t& word(std::size_t i) { return words_[i % words_.size()]; }
    void add(std::size_t position, char byte) {
        words_[position / 4] += std::uint32_t{static_cast<unsigned char>(byte)} << (8 * (position % 4));
    }
    void mix() {
        std::size_t i = 0;
        for (int const bits : {4, 6, 8, 16, 19, 4}) {
            word(i) = (word(i) - word(i + 2)) ^ std::rotl(word(i + 2), bits);
            word(i + 2) += word(i + 1);
            ++i;
        }
    }
    std::uint64_t finish() {
        std::size_t i = 1;
        for (int const bits : {14, 11, 25, 16, 4, 14, 24}) {
            word(i + 1) = (word(i + 1) ^ word(i)) - std::rotl(word(i), bits);
            ++i;
        }
        return std::uint64_t{words_[1]} << 32 | words_[2];
    }

    std::array<std::uint32_t, 3> words_{};
};

}  // namespace phantomdb
