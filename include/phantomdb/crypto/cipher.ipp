/// @file Calls OpenSSL.
#pragma once

#include <phantomdb/codec/digest.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/crypto/cipher.hpp>

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <atomic>

namespace phantomdb::crypto {

namespace {

constexpr int gcm_tag_bytes = env::seal_bytes - nonce_bytes;

void require_openssl(bool has_succeeded, char const* action) {
    if (has_succeeded) return;
    ERR_clear_error();
    throw error(errc::internal_error, std::string("OpenSSL could not ") + action);
}

unsigned char* writable_octets(char* bytes) { return reinterpret_cast<unsigned char*>(bytes); }

class counting_sealer final : public env::sealer {
public:
    explicit counting_sealer(secret key) : key_(std::move(key)) {}

    void seal(std::string_view context, std::span<char> bytes, char* seal) override {
        codec::store_fixed(seal, std::uint32_t{0});
        codec::store_fixed(seal + 4, counter_++);
        cipher_.encrypt(key_.data(), context, bytes, seal);
    }
    bool unseal(std::string_view context, std::span<char> bytes, char const* seal) override {
        return cipher_.decrypt(key_.data(), context, bytes, seal);
    }

private:
    secret const key_;
    std::atomic<std::uint64_t> counter_{0};
    gcm_cipher cipher_;
};

}  // namespace

void wipe(void* memory, std::size_t bytes) noexcept { OPENSSL_cleanse(memory, bytes); }

secret random_key() {
    secret key(key_bytes);
    require_openssl(RAND_priv_bytes(writable_octets(key.data()), key_bytes) == 1, "generate a key");
    return key;
}

secret derive_key(std::string_view key, std::string_view label) {
    secret result(key_bytes);
    require_openssl(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), codec::octets(label), label.size(),
                         writable_octets(result.data()), nullptr) != nullptr,
                    "derive a key");
    return result;
}

secret stretch_passphrase(std::string_view passphrase, std::string_view salt) {
    constexpr std::uint64_t cost = std::uint64_t{1} << 17, most_memory_bytes = std::uint64_t{256} << 20;
    secret result(key_bytes);
    require_openssl(EVP_PBE_scrypt(passphrase.data(), passphrase.size(), codec::octets(salt), salt.size(), cost, 8, 1,
                                   most_memory_bytes, writable_octets(result.data()), key_bytes) == 1,
                    "derive a key from the passphrase");
    return result;
}

gcm_cipher::state gcm_cipher::transform(bool encrypts, char const* key, std::string_view context, std::span<char> bytes,
                                        char const* nonce) {
    state cipher(nullptr, EVP_CIPHER_CTX_free);
    if (std::lock_guard const hold(mutex_); !idle_.empty()) {
        cipher = std::move(idle_.back());
        idle_.pop_back();
    }
    EVP_CIPHER const* const algorithm = cipher ? nullptr : EVP_aes_256_gcm();  // Looking it up is slow.
    if (!cipher) cipher.reset(EVP_CIPHER_CTX_new());
    if (!cipher) throw std::bad_alloc();
    int size = 0;
    require_openssl(EVP_CipherInit_ex(cipher.get(), algorithm, nullptr, codec::octets({key, key_bytes}),
                                      codec::octets({nonce, nonce_bytes}), encrypts ? 1 : 0) == 1 &&
                        EVP_CipherUpdate(cipher.get(), nullptr, &size, codec::octets(context),
                                         static_cast<int>(context.size())) == 1,
                    "start AES-256-GCM");
    while (!bytes.empty()) {
        std::size_t const part = std::min(bytes.size(), std::size_t{1} << 30);
        unsigned char* const at = writable_octets(bytes.data());
        require_openssl(EVP_CipherUpdate(cipher.get(), at, &size, at, static_cast<int>(part)) == 1, "run AES-256-GCM");
        bytes = bytes.subspan(part);
    }
    return cipher;
}

void gcm_cipher::put_back(state used) {
    std::lock_guard const hold(mutex_);
    idle_.push_back(std::move(used));
}

void gcm_cipher::encrypt(char const* key, std::string_view context, std::span<char> bytes, char* seal) {
    state cipher = transform(true, key, context, bytes, seal);
    unsigned char unused = 0;
    int size = 0;
    require_openssl(
        EVP_CipherFinal_ex(cipher.get(), &unused, &size) == 1 &&
            EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_GET_TAG, gcm_tag_bytes, seal + nonce_bytes) == 1,
        "finish AES-256-GCM");
    put_back(std::move(cipher));
}

bool gcm_cipher::decrypt(char const* key, std::string_view context, std::span<char> bytes, char const* seal) {
    state cipher = transform(false, key, context, bytes, seal);
    unsigned char unused = 0;
    int size = 0;
    require_openssl(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_AEAD_SET_TAG, gcm_tag_bytes,
                                        const_cast<char*>(seal + nonce_bytes)) == 1,
                    "finish AES-256-GCM");
    if (EVP_CipherFinal_ex(cipher.get(), &unused, &size) != 1) return ERR_clear_error(), false;
    put_back(std::move(cipher));
    return true;
}

std::shared_ptr<env::sealer> single_key_sealer(secret key) { return std::make_shared<counting_sealer>(std::move(key)); }

}  // namespace phantomdb::crypto
