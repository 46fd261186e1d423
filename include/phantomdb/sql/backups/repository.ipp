/// @file Claims a repository, finds its key, and encodes its objects.
#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/digest.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/crypto/stored_ring.hpp>
#include <phantomdb/sql/backups/repository.hpp>

#include <boost/algorithm/hex.hpp>

#include <sstream>

namespace phantomdb::sql::backups {

namespace {

constexpr char repository_format[] = "PhantomDB repository 1";

std::string hex_of(std::string_view bytes) { return boost::algorithm::hex_lower(std::string(bytes)); }

}  // namespace

repository::repository(repository_address address)
    : address_(std::move(address)), store_(open_object_store(address_.url, address_.policy)) {}

error repository::damaged(std::string const& name) const {
    return error(errc::data_corrupted, "object \"" + name + "\" of archive \"" + url() + "\" is damaged or missing")
        .with_hint("Use another copy of the object, or restore to an earlier time.");
}

error repository::has_other_owner() const {
    return error(errc::object_not_in_prerequisite_state, "archive \"" + url() + "\" belongs to another database")
        .with_hint(
            "Name an unused prefix. A restored or copied database needs an archive of its own, as does one that has "
            "run with --no-archive.");
}

std::optional<repository_owner> const& repository::owner() {
    if (owner_) return owner_;
    auto const text = store_->get("repository", 0);
    if (!text) return owner_;
    std::istringstream lines(*text);
    std::string format, kind, identity, key;
    if (!(std::getline(lines, format) >> kind >> identity >> key)) throw damaged("repository");
    if (format != repository_format)
        throw error(errc::feature_not_supported,
                    "archive \"" + url() + "\" has a format that this version of PhantomDB does not support");
    if (key != "plain") load_key(key);
    else if (address_.key) {
        throw error(errc::object_not_in_prerequisite_state,
                    "a key was given, but archive \"" + url() + "\" is not encrypted")
            .with_hint("An encrypted database needs a new archive. Restore from this one without a key.");
    }
    return owner_ = repository_owner{kind == "cluster", identity};
}

std::string repository::key_id() const {
    return key_.empty() ? "plain" : hex_of(view_of(crypto::derive_key(view_of(key_), "id")).substr(0, 8));
}

void repository::load_key(std::string const& id) {
    if (!address_.key) {
        throw error(errc::invalid_password, "archive \"" + url() + "\" is encrypted, and no key was given")
            .with_hint("Pass --key-file, --key-command or --passphrase-file.");
    }
    error reason = damaged("keys/" + id);
    for (listed_object const& object : store_->list("keys/", "")) {
        auto const envelope = object.name.starts_with(id) ? store_->get("keys/" + object.name, 0) : std::nullopt;
        try {
            if (envelope) key_ = crypto::master_keys::of(*address_.key).unwrap(*envelope, url());
            if (key_id() == id) return;
        } catch (error const& failure) {  // Another node's envelope may fit.
            reason = failure;
        }
    }
    throw error(reason);
}

void repository::refresh_envelope(env::key_ring const* ring, std::uint64_t node) {
    if (ring == nullptr) return;
    auto const& keys = dynamic_cast<crypto::stored_ring const&>(*ring);
    std::string const own = key_id() + '-' + std::to_string(node) + '-';
    std::string const name = own + content_name(keys.slot_labels()).substr(0, 16);
    if (name == envelope_name_) return;
    auto const earlier = store_->list("keys/", "");
    store_->put_if_absent("keys/" + name, keys.wrap_secret(key_));
    for (listed_object const& object : earlier) {
        if (object.name.starts_with(own) && object.name != name) store_->remove("keys/" + object.name);
    }
    envelope_name_ = name;
}

void repository::prepare() {
    std::string const name = "probe-" + hex_of(codec::random_bytes(8));
    bool const is_conditional = store_->put_if_absent(name, "first") && !store_->put_if_absent(name, "second");
    store_->remove(name);
    if (is_conditional) return void(store_->put_if_absent("chosen", "PhantomDB archives here.\n"));
    throw error(errc::feature_not_supported,
                "the store of archive \"" + url() + "\" does not support conditional writes")
        .with_hint("It must honor If-None-Match on PUT.");
}

void repository::require_present() {
    if (store_->get("chosen", 0)) return;
    throw error(errc::object_not_in_prerequisite_state, "archive \"" + url() + "\" is missing")
        .with_hint("Mount it, or start with --archive and an unused prefix.");
}

void repository::claim(repository_owner const& claimant, env::key_ring const* ring, std::uint64_t node) {
    if (!owner()) {
        require_present();
        if (ring != nullptr && key_.empty()) key_ = crypto::random_key();
        refresh_envelope(ring, node);
        std::string const kind = claimant.is_cluster ? "\ncluster\n" : "\nserver\n";
        bool const has_won =
            store_->put_if_absent("repository", repository_format + kind + claimant.identity + '\n' + key_id() + '\n');
        if (!owner()) throw damaged("repository");
        if (!has_won && ring != nullptr && !envelope_name_.starts_with(key_id()))
            store_->remove("keys/" + envelope_name_);
    }
    if (owner_->is_cluster != claimant.is_cluster || owner_->identity != claimant.identity) throw has_other_owner();
}

std::size_t repository::overhead_bytes() const {
    return address_.key ? env::seal_bytes + crypto::key_bytes : sizeof(std::uint32_t);
}

std::string repository::seal(std::string const& name, std::string bytes) {
    if (!owner()) throw damaged("repository");
    if (!address_.key) {
        codec::append_fixed(bytes, codec::crc32c(bytes, codec::crc32c(name)));
        return bytes;
    }
    std::size_t const size = bytes.size();
    bytes += codec::random_bytes(overhead_bytes());
    crypto::secret const key =
        crypto::derive_key(view_of(key_), std::string_view(bytes).substr(size + env::seal_bytes));
    cipher_.encrypt(key.data(), name, {bytes.data(), size}, &bytes[size]);
    return bytes;
}

std::string repository::unseal(std::string const& name, std::string bytes) {
    if (!owner() || bytes.size() < overhead_bytes()) throw damaged(name);
    std::size_t const size = bytes.size() - overhead_bytes();
    if (address_.key) {
        crypto::secret const key =
            crypto::derive_key(view_of(key_), std::string_view(bytes).substr(size + env::seal_bytes));
        if (!cipher_.decrypt(key.data(), name, {bytes.data(), size}, &bytes[size])) throw damaged(name);
    } else if (codec::crc32c({bytes.data(), size}, codec::crc32c(name)) !=
               codec::load_fixed<std::uint32_t>(&bytes[size])) {
        throw damaged(name);
    }
    bytes.resize(size);
    return bytes;
}

std::string repository::pack(std::string const& name, std::string_view bytes) {
    std::string packed;
    auto const method = compressor_.compress(storage::block_codec::zstd, bytes, packed);
    codec::append_fixed(packed, std::uint64_t{bytes.size()});
    packed += static_cast<char>(method);
    return seal(name, std::move(packed));
}

std::string repository::unpack(std::string const& name, std::string bytes) {
    constexpr std::size_t trailer_bytes = 9;
    std::string const packed = unseal(name, std::move(bytes));
    if (packed.size() < trailer_bytes) throw damaged(name);
    std::size_t const stored = packed.size() - trailer_bytes, size = codec::load_fixed<std::uint64_t>(&packed[stored]);
    if (size > std::max(stored, std::size_t{1} << 30)) throw damaged(name);  // Larger ones are not compressed.
    std::string plain(size, '\0');
    if (!storage::decompress(static_cast<std::uint8_t>(packed.back()), {packed.data(), stored}, plain.data(), size))
        throw damaged(name);
    return plain;
}

std::string repository::content_name(std::string_view bytes) const {
    if (!address_.key) return hex_of(codec::bytes_of(codec::sha256(bytes)));
    return hex_of(codec::bytes_of(codec::hmac_sha256(view_of(crypto::derive_key(view_of(key_), "names")), bytes)));
}

}  // namespace phantomdb::sql::backups
