/// @file Reads master keys, and wraps and unwraps envelopes.
#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/digest.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/crypto/master_keys.hpp>
#include <phantomdb/crypto/sources.hpp>
#include <phantomdb/crypto/stored_ring.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/env/paths.hpp>

#include <algorithm>
#include <charconv>
#include <exception>

namespace phantomdb::crypto {

namespace {

constexpr std::string_view envelope_head{"PhantomK\1\0\0\0", 12};
constexpr std::size_t most_source_bytes = std::size_t{16} << 10;

/// A name comes from a file and goes into a shell command.
bool is_key_name(std::string_view name) {
    constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
    return !name.empty() && name.size() <= 128 && name.find_first_not_of(allowed) == name.npos &&
           name.find_first_of("-.") != 0;
}

/// Returns an empty secret unless the text is a key.
secret decode_master_key(std::string_view text) {
    secret key(key_bytes + 1);
    auto* const octets = reinterpret_cast<unsigned char*>(key.data());
    if (text.size() == 2 * key_bytes) {
        for (std::size_t i = 0; i < key_bytes; ++i) {
            char const* const digits = &text[2 * i];
            if (std::from_chars(digits, digits + 2, octets[i], 16).ptr != digits + 2) return {};
        }
    } else if (text.size() != 44 || text.find('=') != 43 || EVP_DecodeBlock(octets, codec::octets(text), 44) != 33) {
        return {};
    }
    key.pop_back();
    return key;
}

error damaged_keys(std::string const& owner) {
    return error(errc::data_corrupted, "the wrapped keys of \"" + owner + "\" are damaged")
        .with_hint("Use another copy, or a backup.");
}

/// Returns the label and the sealed content of each slot.
std::vector<std::pair<std::string_view, std::string_view>> slots_in(std::string_view envelope,
                                                                    std::string const& owner) {
    if (!is_intact_envelope(envelope)) throw damaged_keys(owner);
    if (!envelope.starts_with(envelope_head)) {
        throw error(errc::feature_not_supported,
                    "the keys of \"" + owner + "\" have a format that this version of PhantomDB does not support");
    }
    envelope.remove_prefix(envelope_head.size());
    envelope.remove_suffix(sizeof(std::uint32_t));
    std::vector<std::pair<std::string_view, std::string_view>> key_slots;
    do {
        auto& [label, content] = key_slots.emplace_back();
        if (key_slots.size() > 2 || !codec::take_bytes(envelope, label) || !codec::take_bytes(envelope, content) ||
            label.size() < key_slot::name_offset || !is_key_name(label.substr(key_slot::name_offset)) ||
            content.size() < key_bytes + env::seal_bytes)
            throw damaged_keys(owner);
    } while (!envelope.empty());
    return key_slots;
}

secret open_slot(std::string_view label, secret const& key, std::string_view sealed, std::string const& owner) {
    secret content = secret_of(sealed.substr(0, sealed.size() - env::seal_bytes));
    if (!gcm_cipher().decrypt(key.data(), label, content, &sealed[content.size()])) throw damaged_keys(owner);
    return content;
}

std::shared_ptr<key_source const> file_source(std::string path, bool has_passphrases) {
    std::string description = (has_passphrases ? "passphrase file \"" : "key file \"") + path + '"';
    if (!path.empty()) path = env::absolute_path(path);
    return std::make_shared<master_keys>(std::move(description), has_passphrases, [path](std::string const&) {
        secret text(most_source_bytes);
        try {
            text.resize(env::native().open(path, env::open_mode::read).read_at(0, text));
        } catch (error const& failure) {
            throw error(errc::config_file_error, "could not read the master key: " + failure.message);
        }
        if (view_of(text).substr(view_of(text).starts_with("\xEF\xBB\xBF") ? 3 : 0).starts_with('#'))
            throw error(errc::config_file_error, "file \"" + path + "\" begins with #, and comments are not supported");
        if (text.size() == most_source_bytes)
            throw error(errc::config_file_error, "file \"" + path + "\" is too large to hold keys");
        return text;
    });
}

}  // namespace

std::string wrap(std::span<key_slot const> key_slots, secret const& content) {
    std::string envelope(envelope_head);
    for (key_slot const& slot : key_slots) {
        secret sealed = content;
        append(sealed, codec::random_bytes(env::seal_bytes));  // The nonce is random, and the tag replaces the rest.
        gcm_cipher().encrypt(slot.key.data(), slot.label, {sealed.data(), content.size()}, &sealed[content.size()]);
        codec::append_bytes(envelope, slot.label);
        codec::append_bytes(envelope, view_of(sealed));
    }
    codec::append_fixed(envelope, codec::crc32c(envelope));
    return envelope;
}

bool is_intact_envelope(std::string_view envelope) {
    if (envelope.size() < envelope_head.size() + sizeof(std::uint32_t)) return false;
    std::size_t const size = envelope.size() - sizeof(std::uint32_t);
    return codec::crc32c(envelope.substr(0, size)) == codec::load_fixed<std::uint32_t>(&envelope[size]);
}

std::vector<secret> master_keys::fetch(std::string const& name) const {
    secret const text = fetch_(name);
    std::string_view rest = view_of(text);
    if (rest.starts_with("\xEF\xBB\xBF")) rest.remove_prefix(3);
    std::vector<secret> keys;
    while (!rest.empty()) {
        std::string_view const line = rest.substr(0, rest.find_first_of("\r\n"));
        rest.remove_prefix(std::min(rest.size(), line.size() + 1));
        if (line.empty()) continue;
        keys.push_back(kind_ == 'p' ? secret_of(line)
                                    : decode_master_key(line.substr(0, line.find_last_not_of(" \t") + 1)));
    }
    if (!keys.empty() && std::ranges::all_of(keys, [](secret const& key) { return key.size() >= 8; })) return keys;
    throw error(errc::config_file_error,
                description_ + " does not supply a valid " + (kind_ == 'p' ? "passphrase" : "key"))
        .with_hint(kind_ == 'p'
                       ? "Each line must have at least 8 bytes."
                       : "Each line must be 32 bytes in hex or base64, as `openssl rand -hex 32` prints them.");
}

key_slot master_keys::derive_slot(secret const& master, std::string_view salt, std::string const& name) const {
    secret const root = kind_ == 'p' ? stretch_passphrase(view_of(master), salt) : derive_key(view_of(master), salt);
    return {std::string(1, kind_).append(salt).append(view_of(derive_key(view_of(root), "check"))).append(name),
            derive_key(view_of(root), "wrap")};
}

void master_keys::remember(key_slot const& slot) const {
    std::lock_guard const hold(mutex_);
    known_.try_emplace(slot.label, slot.key);
}

key_slot master_keys::make_slot(std::string const& name, key_slot const* earlier) const {
    if (!is_key_name(name)) {
        throw error(errc::invalid_parameter_value, "invalid name for a master key")
            .with_hint(R"(Use up to 128 letters, digits, "_", "-" and ".", and begin with neither of the last two.)");
    }
    std::string const salt = earlier != nullptr ? earlier->label.substr(1, key_bytes) : codec::random_bytes(key_bytes);
    key_slot slot = derive_slot(fetch(name).front(), salt, name);
    remember(slot);
    return slot;
}

secret master_keys::unwrap(std::string_view envelope, std::string const& owner) const {
    auto const key_slots = slots_in(envelope, owner);
    for (auto const& [label, content] : key_slots) {
        std::lock_guard const hold(mutex_);
        if (auto const known = known_.find(label); known != known_.end())
            return open_slot(label, known->second, content, owner);
    }
    std::exception_ptr fetch_failure;
    for (auto const& [label, content] : key_slots) {
        if (label.front() != kind_) continue;
        std::string const name(label.substr(key_slot::name_offset));
        std::vector<secret> candidates;
        try {
            candidates = fetch(name);
        } catch (error const&) {  // The source may still have the recovery key.
            if (label == key_slots.front().first) fetch_failure = std::current_exception();
        }
        for (secret const& master : candidates) {
            key_slot const slot = derive_slot(master, label.substr(1, key_bytes), name);
            if (slot.label != label) continue;
            remember(slot);
            return open_slot(label, slot.key, content, owner);
        }
    }
    if (fetch_failure) std::rethrow_exception(fetch_failure);
    std::string_view const label = key_slots.front().first;
    throw error(errc::invalid_password, "wrong key for \"" + owner + '"')
        .with_detail("It needs " +
                     (label.front() == 'p' ? "a passphrase"
                                           : "the key \"" + std::string(label.substr(key_slot::name_offset)) + '"') +
                     ", which " + description_ + " does not supply. Nothing was changed.");
}

std::shared_ptr<env::key_ring> master_keys::open_ring(std::string const& directory) const {
    return std::make_shared<stored_ring>(shared_from_this(),
                                         ring_files_in(env::native(), env::absolute_path(directory)));
}

std::shared_ptr<env::sealer> master_keys::open_file_key(std::string_view envelope, std::string const& owner) const {
    return single_key_sealer(unwrap(envelope, owner));
}

}  // namespace phantomdb::crypto

namespace phantomdb {

std::shared_ptr<key_source const> key_file(std::string path) { return crypto::file_source(std::move(path), false); }
std::shared_ptr<key_source const> passphrase_file(std::string path) {
    return crypto::file_source(std::move(path), true);
}

std::shared_ptr<key_source const> passphrase(std::string_view text) {
    return std::make_shared<crypto::master_keys>(
        "the program", true, [lines = crypto::secret_of(text)](std::string const&) { return lines; });
}

std::shared_ptr<key_source const> key_command(std::string command) {
    return std::make_shared<crypto::master_keys>(
        "the key command", false, [pattern = std::move(command)](std::string const& name) {
            std::string line = pattern;
            for (std::size_t at = 0; (at = line.find("%n", at)) != line.npos; at += name.size())
                line.replace(at, 2, name);
            crypto::secret output(crypto::most_source_bytes);
            auto const size = env::read_command_output(line, output);
            if (!size) throw error(errc::config_file_error, "the key command failed for the key \"" + name + '"');
            output.resize(*size);
            return output;
        });
}

std::shared_ptr<key_source const> key_callback(std::function<std::string(std::string const& name)> fetch) {
    return std::make_shared<crypto::master_keys>("the key callback", false,
                                                 [callback = std::move(fetch)](std::string const& name) {
                                                     std::string text = callback(name);
                                                     crypto::secret lines = crypto::secret_of(text);
                                                     crypto::wipe(text.data(), text.size());
                                                     return lines;
                                                 });
}

}  // namespace phantomdb
