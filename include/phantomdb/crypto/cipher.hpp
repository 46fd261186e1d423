/// @file Defines `secret`, and the OpenSSL primitives that encryption at rest uses. Their failures are `internal_error`.
#pragma once

#include <phantomdb/env/sealer.hpp>
#include <phantomdb/env/secrets.hpp>

#include <cstddef>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

struct evp_cipher_ctx_st;

namespace phantomdb::crypto {

inline constexpr std::size_t key_bytes = 32, nonce_bytes = 12;

void wipe(void* memory, std::size_t bytes) noexcept;

template <class T>
struct secret_allocator {
    using value_type = T;
    T* allocate(std::size_t count) { return static_cast<T*>(env::allocate_locked(count * sizeof(T))); }
    void deallocate(T* memory, std::size_t count) noexcept {
        wipe(memory, count * sizeof(T));
        env::free_locked(memory, count * sizeof(T));
    }
    friend bool operator==(secret_allocator, secret_allocator) = default;
};

/// Holds bytes in locked pages of their own, which are wiped when they are freed.
using secret = std::vector<char, secret_allocator<char>>;

inline std::string_view view_of(secret const& bytes) { return {bytes.data(), bytes.size()}; }
inline secret secret_of(std::string_view bytes) { return {bytes.begin(), bytes.end()}; }
inline void append(secret& to, std::string_view bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

secret random_key();
/// Returns HMAC-SHA-256 of the label.
secret derive_key(std::string_view key, std::string_view label);
/// Returns scrypt with N = 2^17, r = 8 and p = 1, which takes 128 MiB for a moment.
secret stretch_passphrase(std::string_view passphrase, std::string_view salt);

/// Runs AES-256-GCM in place. `seal` begins with the nonce, and the tag follows. Any thread may call it.
class gcm_cipher {
public:
    void encrypt(char const* key, std::string_view context, std::span<char> bytes, char* seal);
    [[nodiscard]] bool decrypt(char const* key, std::string_view context, std::span<char> bytes, char const* seal);

private:
    using state = std::unique_ptr<evp_cipher_ctx_st, void (*)(evp_cipher_ctx_st*)>;

    state transform(bool encrypts, char const* key, std::string_view context, std::span<char> bytes, char const* nonce);
    void put_back(state used);

    std::mutex mutex_;
    std::vector<state> idle_;
};

/// Returns a sealer that counts its nonces from zero, so only one sealer may ever seal with `key`.
std::shared_ptr<env::sealer> single_key_sealer(secret key);

}  // namespace phantomdb::crypto
