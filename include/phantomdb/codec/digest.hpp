/// @file Defines the hashes, random bytes and Base64 that SCRAM needs. Only the client and SQL use it, as it needs OpenSSL.
#pragma once

#include <phantomdb/base/error.hpp>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::codec {

using sha256_digest = std::array<unsigned char, 32>;

inline unsigned char const* octets(std::string_view text) {
    return reinterpret_cast<unsigned char const*>(text.data());
}
inline std::string_view bytes_of(sha256_digest const& digest) {
    return {reinterpret_cast<char const*>(digest.data()), digest.size()};
}

inline sha256_digest sha256(std::string_view bytes) {
    sha256_digest digest;
    SHA256(octets(bytes), bytes.size(), digest.data());
    return digest;
}

inline sha256_digest hmac_sha256(std::string_view key, std::string_view message) {
    sha256_digest digest;
    unsigned length = 0;
    if (!HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), octets(message), message.size(), digest.data(),
              &length)) {
        throw error(errc::internal_error, "could not compute HMAC-SHA-256");
    }
    return digest;
}

/// Returns unpredictable bytes. Throws `internal_error` if the system has none.
inline std::string random_bytes(std::size_t size) {
    std::string bytes(size, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(size)) != 1) {
        throw error(errc::internal_error, "could not generate random bytes");
    }
    return bytes;
}

inline std::string base64(std::string_view bytes) {
    std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
    int const length =
        EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), octets(bytes), static_cast<int>(bytes.size()));
    text.resize(static_cast<std::size_t>(length));
    return text;
}

/// Returns nothing if the text is malformed, lacks its padding or has spaces.
inline std::optional<std::string> from_base64(std::string_view text) {
    if (text.empty()) return std::string{};
    if (text.size() % 4 != 0) return std::nullopt;
    std::size_t const padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
    bool const clean = std::all_of(text.begin(), text.end() - static_cast<std::ptrdiff_t>(padding), [](char c) {
        return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+' || c == '/';
    });
    if (!clean) return std::nullopt;
    std::string bytes(text.size() / 4 * 3, '\0');
    int const length =
        EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()), octets(text), static_cast<int>(text.size()));
    if (length < 0) return std::nullopt;
    bytes.resize(static_cast<std::size_t>(length) - padding);
    return bytes;
}

/// Its time does not depend on where the texts differ.
inline bool equal_in_constant_time(std::string_view left, std::string_view right) {
    return left.size() == right.size() && CRYPTO_memcmp(left.data(), right.data(), left.size()) == 0;
}

/// Derives a key with PBKDF2, which takes milliseconds by design.
inline sha256_digest salted_password(std::string_view password, std::string_view salt, int iterations) {
    sha256_digest salted;
    if (PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), octets(salt),
                          static_cast<int>(salt.size()), iterations, EVP_sha256(), static_cast<int>(salted.size()),
                          salted.data()) != 1)
        throw error(errc::internal_error, "could not derive a key from the password");
    return salted;
}

}  // namespace phantomdb::codec
