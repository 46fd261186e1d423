/// @file Defines the digests MD5, SHA-1 and the SHA-2 family, and HMAC. (Algorithms: RFC 1321, FIPS 180-4, RFC 2104.)
///
/// They serve SQL's functions of that name; nothing that must be secret passes through here.
#pragma once

#include <phantomdb/base/cancellation.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace phantomdb::exec::digest {

namespace detail {

/// Feeds blocks of `Word[16]` to `consume`: the message, a one bit, zeros, and the length in bits.
template <class Word, bool BigEndian, class Consume>
void each_block(std::string_view message, Consume consume) {
    constexpr std::size_t block_size = sizeof(Word) * 16, length_size = sizeof(Word) * 2;
    std::size_t padded = (message.size() + 1 + length_size + block_size - 1) / block_size * block_size;
    std::string tail(message.substr(message.size() / block_size * block_size));
    tail += '\x80';
    tail.resize(padded - message.size() / block_size * block_size, '\0');
    std::uint64_t bits = message.size() * 8;
    for (std::size_t i = 0; i < 8; ++i) {
        std::size_t place = BigEndian ? tail.size() - 1 - i : tail.size() - 8 + i;
        tail[place] = static_cast<char>(bits >> (8 * i));
    }
    auto block = [&](char const* from) {
        std::array<Word, 16> words{};
        for (std::size_t i = 0; i < block_size; ++i) {
            std::size_t shift = BigEndian ? sizeof(Word) - 1 - i % sizeof(Word) : i % sizeof(Word);
            words[i / sizeof(Word)] |= static_cast<Word>(static_cast<unsigned char>(from[i])) << (8 * shift);
        }
        consume(words);
    };
    long_loop pace;
    for (std::size_t at = 0; at + block_size <= message.size(); at += block_size, pace.step(4 * block_size)) {
        block(message.data() + at);
    }
    for (std::size_t at = 0; at < tail.size(); at += block_size) block(tail.data() + at);
}

template <class Word, bool BigEndian, std::size_t N>
std::string bytes_of(std::array<Word, N> const& words, std::size_t count) {
    std::string out;
    for (std::size_t i = 0; i < count; ++i) {
        std::size_t shift = BigEndian ? sizeof(Word) - 1 - i % sizeof(Word) : i % sizeof(Word);
        out += static_cast<char>(words[i / sizeof(Word)] >> (8 * shift));
    }
    return out;
}

/// How far md5 turns a word, by round and step.
inline constexpr int md5_shifts[4][4] = {{7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};

/// 2^32 × |sin(i + 1)|.
inline constexpr std::uint32_t md5_constants[64] = {
    0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
    0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
    0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
    0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
    0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
    0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
    0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
    0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};

/// The first 64 bits of the fractions of the cube roots of the first 80 primes. Written out: computing them cost each file seconds.
inline constexpr std::uint64_t sha2_constants[80] = {
    0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc, 0x3956c25bf348b538,
    0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118, 0xd807aa98a3030242, 0x12835b0145706fbe,
    0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2, 0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235,
    0xc19bf174cf692694, 0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
    0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5, 0x983e5152ee66dfab,
    0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4, 0xc6e00bf33da88fc2, 0xd5a79147930aa725,
    0x06ca6351e003826f, 0x142929670a0e6e70, 0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed,
    0x53380d139d95b3df, 0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
    0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30, 0xd192e819d6ef5218,
    0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8, 0x19a4c116b8d2d0c8, 0x1e376c085141ab53,
    0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8, 0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373,
    0x682e6ff3d6b2b8a3, 0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
    0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b, 0xca273eceea26619c,
    0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178, 0x06f067aa72176fba, 0x0a637dc5a2c898a6,
    0x113f9804bef90dae, 0x1b710b35131c471b, 0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc,
    0x431d67c49c100d4c, 0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817};

/// Distances of SHA-2's turns, for 32-bit and 64-bit words.
inline constexpr int sha2_upper[2][3] = {{2, 13, 22}, {28, 34, 39}}, sha2_lower[2][3] = {{6, 11, 25}, {14, 18, 41}},
                     sha2_early[2][3] = {{7, 18, 3}, {1, 8, 7}}, sha2_late[2][3] = {{17, 19, 10}, {19, 61, 6}};

}  // namespace detail

/// Sixteen bytes.
inline std::string md5(std::string_view message) {
    std::array<std::uint32_t, 4> state{0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};
    detail::each_block<std::uint32_t, false>(message, [&](auto const& words) {
        auto [a, b, c, d] = state;
        for (unsigned i = 0; i < 64; ++i) {
            unsigned round = i / 16;
            std::uint32_t mixed = round == 0   ? (b & c) | (~b & d)
                                  : round == 1 ? (d & b) | (~d & c)
                                  : round == 2 ? b ^ c ^ d
                                               : c ^ (b | ~d);
            unsigned word = (round == 0 ? i : round == 1 ? 5 * i + 1 : round == 2 ? 3 * i + 5 : 7 * i) % 16;
            std::uint32_t turned =
                std::rotl(a + mixed + detail::md5_constants[i] + words[word], detail::md5_shifts[round][i % 4]);
            a = d, d = c, c = b, b += turned;
        }
        state[0] += a, state[1] += b, state[2] += c, state[3] += d;
    });
    return detail::bytes_of<std::uint32_t, false>(state, 16);
}

/// Twenty bytes.
inline std::string sha1(std::string_view message) {
    std::array<std::uint32_t, 5> state{0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0};
    detail::each_block<std::uint32_t, true>(message, [&](auto const& words) {
        std::array<std::uint32_t, 80> w{};
        std::copy(words.begin(), words.end(), w.begin());
        for (std::size_t i = 16; i < w.size(); ++i) w[i] = std::rotl(w[i - 3] ^ w[i - 8] ^ w[i - 14] ^ w[i - 16], 1);
        auto [a, b, c, d, e] = state;
        for (std::size_t i = 0; i < w.size(); ++i) {
            constexpr std::uint32_t constants[] = {0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xca62c1d6};
            std::size_t const round = i / 20;
            std::uint32_t const mixed = round == 0   ? (b & c) | (~b & d)
                                        : round == 2 ? (b & c) | (b & d) | (c & d)
                                                     : b ^ c ^ d;
            std::uint32_t const next = std::rotl(a, 5) + mixed + e + constants[round] + w[i];
            e = d, d = c, c = std::rotl(b, 30), b = a, a = next;
        }
        state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e;
    });
    return detail::bytes_of<std::uint32_t, true>(state, 20);
}

/// The SHA-2 functions on 32-bit (224, 256) or 64-bit (384, 512) words, cut to `size` bytes.
template <class Word>
std::string sha2(std::string_view message, std::array<Word, 8> state, std::size_t size) {
    constexpr bool wide = sizeof(Word) == 8;
    auto turned = [](Word x, int const(&by)[3]) {
        return std::rotr(x, by[0]) ^ std::rotr(x, by[1]) ^ std::rotr(x, by[2]);
    };
    auto mixed = [](Word x, int const(&by)[3]) { return std::rotr(x, by[0]) ^ std::rotr(x, by[1]) ^ (x >> by[2]); };
    detail::each_block<Word, true>(message, [&](auto const& words) {
        std::array<Word, wide ? 80 : 64> w{};
        std::copy(words.begin(), words.end(), w.begin());
        for (std::size_t i = 16; i < w.size(); ++i) {
            w[i] = w[i - 16] + mixed(w[i - 15], detail::sha2_early[wide]) + w[i - 7] +
                   mixed(w[i - 2], detail::sha2_late[wide]);
        }
        auto s = state;
        for (std::size_t i = 0; i < w.size(); ++i) {
            Word choice = (s[4] & s[5]) ^ (~s[4] & s[6]), majority = (s[0] & s[1]) ^ (s[0] & s[2]) ^ (s[1] & s[2]);
            auto const constant = static_cast<Word>(detail::sha2_constants[i] >> (wide ? 0 : 32));
            Word first = s[7] + turned(s[4], detail::sha2_lower[wide]) + choice + constant + w[i];
            Word second = turned(s[0], detail::sha2_upper[wide]) + majority;
            for (std::size_t j = 7; j > 0; --j) s[j] = s[j - 1];
            s[4] += first;
            s[0] = first + second;
        }
        for (std::size_t i = 0; i < 8; ++i) state[i] += s[i];
    });
    return detail::bytes_of<Word, true>(state, size);
}

inline std::string sha224(std::string_view message) {
    return sha2<std::uint32_t>(
        message, {0xc1059ed8, 0x367cd507, 0x3070dd17, 0xf70e5939, 0xffc00b31, 0x68581511, 0x64f98fa7, 0xbefa4fa4}, 28);
}
inline std::string sha256(std::string_view message) {
    return sha2<std::uint32_t>(
        message, {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19}, 32);
}
inline std::string sha384(std::string_view message) {
    return sha2<std::uint64_t>(message,
                               {0xcbbb9d5dc1059ed8, 0x629a292a367cd507, 0x9159015a3070dd17, 0x152fecd8f70e5939,
                                0x67332667ffc00b31, 0x8eb44a8768581511, 0xdb0c2e0d64f98fa7, 0x47b5481dbefa4fa4},
                               48);
}
inline std::string sha512(std::string_view message) {
    return sha2<std::uint64_t>(message,
                               {0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
                                0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179},
                               64);
}

/// A digest by the name that SQL has for it.
struct algorithm {
    std::string_view name;
    std::string (*digest)(std::string_view);
    std::size_t block_bytes;
};
inline constexpr algorithm algorithms[] = {{"md5", &md5, 64},       {"sha1", &sha1, 64},      {"sha224", &sha224, 64},
                                           {"sha256", &sha256, 64}, {"sha384", &sha384, 128}, {"sha512", &sha512, 128}};

/// The digest of a message that only who has the key can make.
inline std::string hmac(algorithm const& by, std::string_view message, std::string_view key) {
    std::string block = key.size() > by.block_bytes ? by.digest(key) : std::string(key);
    block.resize(by.block_bytes, '\0');
    std::string inner = block, outer = block;
    for (char& c : inner) c = static_cast<char>(c ^ 0x36);
    for (char& c : outer) c = static_cast<char>(c ^ 0x5c);
    inner += message;
    return by.digest(outer + by.digest(inner));
}

}  // namespace phantomdb::exec::digest
