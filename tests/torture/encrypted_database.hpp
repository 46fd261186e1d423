/// @file Defines the subject "encrypted": a database that rotates its keys, and whose key stream must never repeat.
#pragma once

#include "database.hpp"

#include <phantomdb/base/assert.hpp>
#include <phantomdb/crypto/sources.hpp>
#include <phantomdb/crypto/stored_ring.hpp>
#include <phantomdb/storage/engines.hpp>

#include <array>
#include <set>

namespace phantomdb::torture {

/// Several simulated machines have the same path, so this ring is mounted there and passes calls on to the current one.
struct switching_ring final : env::key_ring {
    static inline key_ring* current = nullptr;
    static inline std::set<std::array<char, 12>> key_streams;

    void seal(std::string_view context, std::span<char> bytes, char* seal) override {
        std::array<char, 12> stream{};
        std::copy_n(bytes.begin(), std::min(bytes.size(), stream.size()), stream.begin());
        current->seal(context, bytes, seal);
        if (bytes.size() < stream.size()) return;
        for (std::size_t i = 0; i < stream.size(); ++i) stream[i] = static_cast<char>(stream[i] ^ bytes[i]);
        sim::machine_memory const never_fails;
        if (key_streams.size() == 4'000'000) key_streams.clear();
        bool const is_new = key_streams.insert(stream).second;
        PHANTOMDB_ASSERT(is_new);
    }
    bool unseal(std::string_view context, std::span<char> bytes, char const* seal) override {
        return current->unseal(context, bytes, seal);
    }
    std::shared_ptr<key_source const> source() const override { return current->source(); }
    std::shared_ptr<sealer> new_file_key(std::string* envelope) override { return current->new_file_key(envelope); }
    bool rotate_master_key(std::string const& name) override { return current->rotate_master_key(name); }
    void set_recovery_key(key_source const& key) override { current->set_recovery_key(key); }
    std::uint32_t begin_rotation() override { return current->begin_rotation(); }
    bool is_rotating() const override { return current->is_rotating(); }
    void finish_rotation(std::uint32_t first_key) override { current->finish_rotation(first_key); }
    std::size_t stored_keys() const override { return current->stored_keys(); }
};

class encrypted_database final : public database {
public:
    explicit encrypted_database(sim::environment world) {
        std::string const folder(database_folder);
        env::create_own_directory(world, folder);
        auto const source = key_callback([](std::string const& name) {
            return name == "default" ? std::string(64, 'a') : std::string(64 - name.size(), '0') + name;
        });
        ring_.emplace(source, crypto::ring_files_in(world, folder), std::uint64_t{1} << 20);
        mounted_ = env::mount_keys(folder, std::make_shared<switching_ring>());
        turn const own(*this);
        inner_.emplace(std::move(world));
    }
    ~encrypted_database() override {
        turn const own(*this);
        inner_.reset();
    }

    void commit(changes const& all, commit_options options) override { turn(*this)->commit(all, options); }
    void sync() override { turn(*this)->sync(); }
    void checkpoint() override { turn(*this)->checkpoint(); }
    void read(reader const& to) override { turn(*this)->read(to); }
    void verify() override { turn(*this)->verify(); }
    std::optional<std::string> get(std::string_view key) override { return turn(*this)->get(key); }

    void maintain() override {
        turn const own(*this);
        inner_->maintain();
        std::uint32_t const first_key = ring_->begin_rotation();
        env::reseal_enrolled(*mounted_, {"store", "log"}, first_key, [] {});
        ring_->finish_rotation(first_key);
        ring_->rotate_master_key(std::to_string(first_key));
    }

private:
    struct turn {
        explicit turn(encrypted_database& db) : of(db), earlier(std::exchange(switching_ring::current, &*db.ring_)) {}
        ~turn() { switching_ring::current = earlier; }
        database* operator->() const { return &*of.inner_; }

        encrypted_database& of;
        env::key_ring* earlier;
    };

    std::optional<crypto::stored_ring> ring_;
    std::shared_ptr<env::key_ring> mounted_;
    std::optional<shard_database<
        mvcc::shard<storage::engines_of<sim::environment>, storage::local_log<sim::environment>, sim::environment>, 2>>
        inner_;
};

}  // namespace phantomdb::torture
