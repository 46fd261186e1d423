/// @file Reads and writes the key ring, and chooses nonces.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/crypto/stored_ring.hpp>

#include <algorithm>

namespace phantomdb::crypto {

stored_ring::stored_ring(std::shared_ptr<key_source const> source, ring_files files, std::uint64_t bytes_per_key)
    : source_(std::move(source)), files_(std::move(files)), bytes_per_key_(bytes_per_key) {
    if (!load())
        change([&](contents& next) { next.key_slots.push_back(master_keys::of(*source_).make_slot("default")); });
}

/// The first file is written first, so the copy counts only if that is damaged or missing.
bool stored_ring::load() {
    std::optional<std::string> envelope = files_.read(env::key_file_name);
    if (!envelope || !is_intact_envelope(*envelope)) {
        if (auto copy = files_.read(env::key_copy_name)) envelope = std::move(copy);
    }
    if (!envelope) return false;
    secret const content = master_keys::of(*source_).unwrap(*envelope, files_.directory);
    std::string_view rest = view_of(content);
    auto const take = [&](std::size_t size) {
        if (size > rest.size())
            throw error(errc::data_corrupted, "the key file in \"" + files_.directory + "\" holds no key ring");
        return std::exchange(rest, rest.substr(size)).substr(0, size);
    };
    auto const take_number = [&] { return codec::load_fixed<std::uint32_t>(&take(sizeof(std::uint32_t)).front()); };
    contents loaded;
    loaded.first_in_memory = loaded.first_stored = take_number();
    loaded.first_wanted = take_number();
    for (std::uint32_t count = take_number(); count > 0; --count)
        loaded.key_slots.push_back({std::string(take(take_number())), secret_of(take(key_bytes))});
    loaded.keys = secret_of(rest);
    contents_ = std::move(loaded);
    return true;
}

void stored_ring::change(function_ref<void(contents&)> edit) {
    if (own_key_ == 0) load();  // Another process may have had the directory open since this one read the ring.
    contents next = contents_;
    edit(next);
    secret content;
    auto const append_number = [&](std::size_t number) {
        content.resize(content.size() + sizeof(std::uint32_t));
        codec::store_fixed(&content[content.size() - sizeof(std::uint32_t)], static_cast<std::uint32_t>(number));
    };
    append_number(next.first_stored);
    append_number(next.first_wanted);
    append_number(next.key_slots.size());
    for (key_slot const& slot : next.key_slots) {
        append_number(slot.label.size());
        append(content, slot.label);
        append(content, view_of(slot.key));
    }
    append(content, {next.key(next.first_stored), next.key(next.end())});
    std::string const envelope = wrap(next.key_slots, content);
    for (std::string_view const name : {env::key_file_name, env::key_copy_name}) files_.write(name, envelope);
    contents_ = std::move(next);
}

void stored_ring::add_key(bool begins_rotation) {
    change([&](contents& next) {
        if (begins_rotation) next.first_wanted = next.end();
        append(next.keys, view_of(random_key()));
    });
    own_key_ = contents_.end() - 1;
    sealed_bytes_ = 0;
}

void stored_ring::seal(std::string_view context, std::span<char> bytes, char* seal) {
    auto const needs_key = [this] { return own_key_ == 0 || sealed_bytes_ >= bytes_per_key_; };
    std::shared_lock reading(mutex_);
    if (needs_key()) {
        reading.unlock();
        if (std::lock_guard const writing(mutex_); needs_key()) add_key(false);
        reading.lock();
    }
    sealed_bytes_ += bytes.size() + env::seal_bytes;
    codec::store_fixed(seal, own_key_);
    codec::store_fixed(seal + sizeof own_key_, counter_++);
    cipher_.encrypt(contents_.key(own_key_), context, bytes, seal);
}

bool stored_ring::unseal(std::string_view context, std::span<char> bytes, char const* seal) {
    auto const number = codec::load_fixed<std::uint32_t>(seal);
    std::shared_lock reading(mutex_);
    if (number >= contents_.end()) {
        reading.unlock();
        if (std::lock_guard const writing(mutex_); own_key_ == 0) load();
        reading.lock();
    }
    return number >= contents_.first_in_memory && number < contents_.end() &&
           cipher_.decrypt(contents_.key(number), context, bytes, seal);
}

std::shared_ptr<env::sealer> stored_ring::new_file_key(std::string* envelope) {
    secret key = random_key();
    if (envelope != nullptr) *envelope = wrap_secret(key);
    return single_key_sealer(std::move(key));
}

std::string stored_ring::wrap_secret(secret const& content) const {
    std::shared_lock const reading(mutex_);
    return wrap(contents_.key_slots, content);
}

std::string stored_ring::slot_labels() const {
    std::shared_lock const reading(mutex_);
    std::string labels;
    for (key_slot const& slot : contents_.key_slots) labels += slot.label;
    return labels;
}

bool stored_ring::rotate_master_key(std::string const& name) {
    std::shared_lock reading(mutex_);
    key_slot const earlier = contents_.key_slots.front();
    reading.unlock();  // The source may take long.
    key_slot const slot = master_keys::of(*source_).make_slot(name.empty() ? earlier.name() : name, &earlier);
    if (slot.key == earlier.key) {
        throw error(errc::object_not_in_prerequisite_state, "the key source still supplies the current master key")
            .with_hint("Put the new key on the first line of the file, or pass its name for the key command.");
    }
    std::lock_guard const writing(mutex_);
    sealed_bytes_ = bytes_per_key_;  // Later writes use a key that the earlier master key never wrapped.
    bool const had_recovery_key = contents_.key_slots.size() > 1;
    try {
        change([&](contents& next) { next.key_slots = {slot}; });
    } catch (error& failure) {
        failure.hint = "The directory may now need either key. Keep both until a rotation has succeeded.";
        throw;
    }
    return had_recovery_key;
}

void stored_ring::set_recovery_key(key_source const& recovery) {
    key_slot const slot = master_keys::of(recovery).make_slot("recovery");
    std::lock_guard const writing(mutex_);
    if (contents_.key_slots.size() > 1) {  // The earlier recovery key would reveal the master slot.
        throw error(errc::object_not_in_prerequisite_state, "the directory already has a recovery key")
            .with_hint("Rotate the master key first, which removes it.");
    }
    change([&](contents& next) { next.key_slots = {next.key_slots.front(), slot}; });
}

std::uint32_t stored_ring::begin_rotation() {
    std::lock_guard const writing(mutex_);
    add_key(true);
    return own_key_;
}

bool stored_ring::is_rotating() const {
    std::shared_lock const reading(mutex_);
    return contents_.first_stored < contents_.first_wanted;
}

void stored_ring::finish_rotation(std::uint32_t first_key) {
    std::lock_guard const writing(mutex_);
    change([&](contents& next) { next.first_stored = std::max(next.first_stored, first_key); });
}

std::size_t stored_ring::stored_keys() const {
    std::shared_lock const reading(mutex_);
    return contents_.end() - contents_.first_stored;
}

}  // namespace phantomdb::crypto
