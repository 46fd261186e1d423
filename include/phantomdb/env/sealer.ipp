/// @file Builds the contexts of seals, and keeps the table of this process's unlocked directories.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/env/key_ring.hpp>
#include <phantomdb/env/paths.hpp>

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstring>
#include <map>
#include <mutex>
#include <vector>

namespace phantomdb::env {

namespace {

struct enrolled_folder {
    key_ring const* ring = nullptr;
    std::string name;
    reseal_function reseal;
    std::mutex running{};
    std::atomic<bool> is_closing{false};
};

struct mount_table {
    std::mutex mutex;
    std::map<std::string, std::weak_ptr<key_ring>> rings;
    std::vector<std::weak_ptr<enrolled_folder>> folders;
};

mount_table& mounts() {
    static mount_table& table = *new mount_table;  // It outlives databases that are static.
    return table;
}

/// A forked process must not continue its parent's counters, so the name includes the process.
std::string mount_name(std::string const& directory) {
    return std::to_string(process_id()) + ':' + join(real_path(directory), "");
}

/// Returns the ring and the rest of the path. It resolves each ancestor by itself, because a folder such as `log` may be
/// a link to another disk.
std::pair<std::shared_ptr<key_ring>, std::string> find_mount(std::string path) {
    if (!has_unlocked_directories()) return {};
    for (std::string rest;;) {
        std::string const name = mount_name(path);
        {
            std::lock_guard const hold(mounts().mutex);
            if (auto const entry = mounts().rings.find(name); entry != mounts().rings.end()) {
                if (auto ring = entry->second.lock()) return {std::move(ring), rest};
            }
        }
        std::string above = parent(path);
        std::string const last = path.substr(path.find_last_of("/\\") + 1);
        if (above == path || last == "..") return {};
        if (!last.empty() && last != ".") rest = rest.empty() ? last : join(last, rest);
        path = std::move(above);
    }
}

std::string seal_context(unit_address const& address, std::string_view scope) {
    static_assert(std::endian::native == std::endian::little && sizeof address == 32);
    std::string context;
    context.reserve(sizeof address + scope.size());
    context.append(reinterpret_cast<char const*>(&address), sizeof address).append(scope);
    return context;
}

}  // namespace

void sealing::seal(unit_address const& address, std::span<char> bytes, char* seal) const {
    keys_->seal(seal_context(address, scope_), bytes, seal);
}

bool sealing::unseal(unit_address const& address, std::span<char> bytes, char const* seal) const {
    std::uint32_t key = 0;
    std::memcpy(&key, seal, sizeof key);
    oldest_key_read() = std::min(oldest_key_read(), key);
    return keys_->unseal(seal_context(address, scope_), bytes, seal);
}

void sealing::seal(unit_address const& address, std::span<char> unit) const {
    seal(address, unit.first(unit.size() - seal_bytes), unit.last(seal_bytes).data());
}

bool sealing::unseal(unit_address const& address, std::span<char> unit) const {
    return unit.size() >= seal_bytes &&
           unseal(address, unit.first(unit.size() - seal_bytes), unit.last(seal_bytes).data());
}

void sealing::append_seal(unit_address const& address, std::string& bytes, std::size_t from) const {
    if (!keys_) return;
    bytes.append(seal_bytes, '\0');
    seal(address, std::span(bytes).subspan(from));
}

bool sealing::remove_seal(unit_address const& address, std::string& bytes, std::size_t from) const {
    if (!keys_) return true;
    if (!unseal(address, std::span(bytes).subspan(from))) return false;
    bytes.resize(bytes.size() - seal_bytes);
    return true;
}

std::uint32_t& oldest_key_read() {
    thread_local constinit std::uint32_t oldest = 0;
    return oldest;
}

bool has_unlocked_directories() {
    std::lock_guard const hold(mounts().mutex);
    std::erase_if(mounts().rings, [](auto const& entry) { return entry.second.expired(); });
    return !mounts().rings.empty();
}

std::shared_ptr<key_ring> keys_of(std::string const& path) { return find_mount(path).first; }
sealing unbound_sealing_of(std::string const& path) { return sealing(keys_of(path)); }

sealing sealing_of(std::string const& path) {
    auto [ring, rest] = find_mount(path);
    return sealing(std::move(ring), std::move(rest));
}

sealing temporary_sealing_of(std::string const& path) {
    auto const ring = keys_of(path);
    return sealing(ring ? ring->new_file_key(nullptr) : nullptr);
}

std::shared_ptr<key_ring> mount_keys(std::string const& directory, std::shared_ptr<key_ring> ring) {
    std::string const name = mount_name(directory);
    std::lock_guard const hold(mounts().mutex);
    if (auto earlier = mounts().rings[name].lock()) return earlier;
    mounts().rings[name] = ring;
    return ring;
}

std::shared_ptr<void> enroll_for_rotation(std::string const& path, reseal_function reseal) {
    auto [ring, name] = find_mount(path);
    if (!ring) return nullptr;
    std::shared_ptr<enrolled_folder> const folder(new enrolled_folder{ring.get(), std::move(name), std::move(reseal)});
    std::shared_ptr<void> enrollment(folder.get(), [folder](void*) {
        folder->is_closing = true;
        std::lock_guard const hold(folder->running);
    });
    std::lock_guard const hold(mounts().mutex);
    std::erase_if(mounts().folders, [](auto const& other) { return other.expired(); });
    mounts().folders.push_back(folder);
    return enrollment;
}

void reseal_enrolled(key_ring const& ring, std::vector<std::string> const& names, std::uint32_t first_key,
                     function_ref<void()> step) {
    auto const not_open = [](std::string const& name) {
        return error(errc::object_in_use, "the earlier data keys are kept, because \"" + name + "\" is not open")
            .with_hint("Try again once this node's replicas have stopped moving.");
    };
    std::map<std::string, std::shared_ptr<enrolled_folder>> open;
    {
        std::lock_guard const hold(mounts().mutex);
        for (auto const& entry : mounts().folders) {
            if (auto const folder = entry.lock(); folder && folder->ring == &ring && !folder->is_closing)
                open[folder->name] = folder;
        }
    }
    for (std::string const& name : names) {
        if (!open.contains(name)) throw not_open(name);
    }
    for (std::string const& name : names) {
        enrolled_folder& folder = *open[name];
        std::lock_guard const running(folder.running);
        auto const check = [&] {
            step();
            if (folder.is_closing) throw not_open(name);
        };
        check();
        folder.reseal(first_key, check);
    }
}

}  // namespace phantomdb::env
