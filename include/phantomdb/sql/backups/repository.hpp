/// @file Defines `repository`: the archive of one database in an object store, with its owner and its key.
///
///     chosen                  an operator has named this place; without it, as on an empty mount point, nothing is written
///     repository              "PhantomDB repository 1" · "server" or "cluster" · identity · ID of the key or "plain"
///     keys/ID-NODE-HASH       the repository's key, wrapped by that node's master keys
///     log/                    see log_objects.hpp
///     backups/, chunks/       see chunked_backup.hpp
///     trials/TIME-BACKUP      a trial restore that has succeeded
///
///     sealed   plain: bytes · u32 CRC32C of the name and the bytes; encrypted: ciphertext · seal · 32 bytes salt
///     packed   sealed (compressed bytes · u64 size · u8 codec)
///
/// Each object has its own key, which is derived from the salt, and is bound to its name.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/crypto/cipher.hpp>
#include <phantomdb/env/key_ring.hpp>
#include <phantomdb/sql/backups/object_store.hpp>
#include <phantomdb/storage/block_codec.hpp>

namespace phantomdb::sql::backups {

struct repository_address {
    std::string url;
    net::tls_policy policy{};
    std::shared_ptr<key_source const> key{};  ///< It is null for a plain repository.
};

struct repository_owner {
    bool is_cluster = false;
    std::string identity;
};

/// One thread at a time may use it. It throws what the store throws, `invalid_password` and `data_corrupted`.
class repository {
public:
    /// It contacts the store only when it must.
    explicit repository(repository_address address);

    /// Returns nothing while no database has claimed the repository.
    std::optional<repository_owner> const& owner();
    /// Gives an unused repository to `claimant`. Throws `object_not_in_prerequisite_state` if it has another owner.
    void claim(repository_owner const& claimant, env::key_ring const* ring, std::uint64_t node);
    /// Marks the place as chosen. Throws `feature_not_supported` if the store would let a second writer replace an object.
    void prepare();
    /// Throws `object_not_in_prerequisite_state` if that mark has vanished.
    void require_present();
    /// Wraps the key again if this node's master keys have changed.
    void refresh_envelope(env::key_ring const* ring, std::uint64_t node);

    object_store& store() { return *store_; }
    std::string const& url() const { return address_.url; }
    error has_other_owner() const;
    error damaged(std::string const& name) const;

    // These require an owner.
    std::size_t overhead_bytes() const;
    std::string seal(std::string const& name, std::string bytes);
    std::string unseal(std::string const& name, std::string bytes);
    std::string pack(std::string const& name, std::string_view bytes);
    std::string unpack(std::string const& name, std::string bytes);
    /// Returns a keyed hash, in hex.
    std::string content_name(std::string_view bytes) const;

private:
    void load_key(std::string const& id);
    std::string key_id() const;

    repository_address const address_;
    std::unique_ptr<object_store> const store_;
    std::optional<repository_owner> owner_;
    crypto::secret key_;
    std::string envelope_name_;
    crypto::gcm_cipher cipher_;
    storage::block_compressor compressor_;
};

}  // namespace phantomdb::sql::backups
