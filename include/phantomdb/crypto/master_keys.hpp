/// @file Defines `master_keys`, the implementation of `key_source`, and the envelopes that master keys wrap.
///
///     envelope   "PhantomK" · u32 format (1) · for each slot: its label and the sealed content, each behind its varint
///                length · u32 CRC32C
///     label      'k' for a key or 'p' for a passphrase · 32 bytes salt · 32 bytes check value · name
///
/// The check value shows whether a key is the right one, so a seal that fails under the right key is damage.
#pragma once

#include <phantomdb/crypto/cipher.hpp>
#include <phantomdb/env/key_ring.hpp>

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::crypto {

/// Holds what is derived from one master key.
struct key_slot {
    static constexpr std::size_t name_offset = 1 + 2 * key_bytes;

    std::string label;
    secret key;

    std::string name() const { return label.substr(name_offset); }
};

/// Returns an envelope that each of the slots opens.
std::string wrap(std::span<key_slot const> key_slots, secret const& content);
bool is_intact_envelope(std::string_view envelope);

/// A `shared_ptr` owns it. Any thread may call it.
class master_keys final : public key_source, public std::enable_shared_from_this<master_keys> {
public:
    using fetch_function = std::function<secret(std::string const& name)>;

    master_keys(std::string description, bool has_passphrases, fetch_function fetch)
        : description_(std::move(description)), kind_(has_passphrases ? 'p' : 'k'), fetch_(std::move(fetch)) {}
    static master_keys const& of(key_source const& source) { return dynamic_cast<master_keys const&>(source); }

    std::shared_ptr<env::key_ring> open_ring(std::string const& directory) const override;
    std::shared_ptr<env::sealer> open_file_key(std::string_view envelope, std::string const& owner) const override;

    /// Returns a slot for the source's first key. With `earlier`, it is equal to that slot if key and name are the same.
    key_slot make_slot(std::string const& name, key_slot const* earlier = nullptr) const;
    /// Returns the content. A slot that was opened or made before needs no further call of the source.
    secret unwrap(std::string_view envelope, std::string const& owner) const;

private:
    std::vector<secret> fetch(std::string const& name) const;
    key_slot derive_slot(secret const& master, std::string_view salt, std::string const& name) const;
    void remember(key_slot const& slot) const;

    std::string const description_;
    char const kind_;
    fetch_function const fetch_;
    mutable std::mutex mutex_;
    mutable std::map<std::string, secret, std::less<>> known_;  // Labels are its keys.
};

}  // namespace phantomdb::crypto
