/// @file Defines `scram_verifier`, what is stored of a password, and the primitives of SCRAM-SHA-256 (RFC 5802, RFC 7677).
///
/// The stored text is PostgreSQL's: `SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>`, the last three in base 64.
/// Passwords go through SASLprep (RFC 4013). One that it refuses is taken as it is, as clients do.
#pragma once

#include <phantomdb/codec/digest.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

using codec::base64, codec::bytes_of, codec::equal_in_constant_time, codec::from_base64, codec::hmac_sha256,
    codec::random_bytes, codec::sha256, codec::sha256_digest;

/// The keys that check a SCRAM exchange without revealing the password.
struct scram_verifier {
    static constexpr int default_iterations = 4096;
    static constexpr std::size_t salt_bytes = 16;

    int iterations = default_iterations;
    std::string salt;  ///< raw bytes
    sha256_digest stored_key{}, server_key{};

    /// From a password and a random salt. Takes milliseconds by design.
    static scram_verifier of(std::string_view password, std::string_view salt, int iterations = default_iterations);
    /// As `of`, with a fresh salt from the system's random source.
    static scram_verifier of(std::string_view password);
    /// Reads the stored text; nothing if it isn't one.
    static std::optional<scram_verifier> parse(std::string_view stored);
    std::string text() const;
};

}  // namespace phantomdb::sql
