/// @file Defines `image_place`: how an image takes the place of a node's store, so that a crash at any moment costs nothing.
///
/// 1. An image that has come whole and was verified is renamed to `pending`.
/// 2. The group's log is stored with its new beginning, behind the image. From here on the store as it is is worth nothing.
/// 3. The file `installing` is made; the store is replaced, durably; `installing` is removed, then `pending`.
///
/// After a crash between 2 and 3 the log begins behind what the store has, and `pending` is there. After one during 3 `installing`
/// says that the store may be half of the one and half of the other: it is removed, and made anew from `pending`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/image.hpp>

#include <cstdint>
#include <string>
#include <utility>

namespace phantomdb::cluster {

/// The folder image/ of a shard's directory. Used by one thread at a time.
template <env::environment Environment>
class image_place {
public:
    image_place(Environment environment, std::string directory)
        : environment_(std::move(environment)), directory_(std::move(directory)) {}

    std::string path(char const* name) const { return env::join(env::join(directory_, "image"), name); }
    void make() { env::create_own_directory(environment_, env::join(directory_, "image")); }

    /// Removes a store whose replacement was interrupted; whether there was one. With the directory locked, before the store is opened.
    bool remove_half_a_store() {
        if (!environment_.exists(path("installing"))) {
            // Its removal may not be durable yet. Back after a power cut, it would cost the rows of shards that were copied since.
            if (environment_.exists(path("pending"))) environment_.sync_directory(env::join(directory_, "image"));
            return false;
        }
        remove_files(env::join(directory_, "store"));
        return true;
    }

    /// Whether `pending` has to be installed before anything is applied: the group's log begins behind `begin`, and the store has
    /// applied so far. Throws data_corrupted where it is not there.
    bool is_due(storage::lsn_type begin, storage::lsn_type applied) {
        if (begin <= applied || begin <= 1) return false;  // 1: stands for an empty database
        if (!environment_.exists(path("pending"))) throw_damaged("Its log begins behind what its store has.");
        if (storage::image_reader<Environment>(environment_, path("pending")).lsn() > begin)
            throw_damaged("Its log begins after a snapshot that is missing.");
        return true;
    }

    /// Has `replace(file)` put `pending` in the place of all there is, durably.
    template <class Replace>
    void install(Replace&& replace) {
        std::string const folder = env::join(directory_, "image");
        environment_.open(path("installing"), env::open_mode::create).sync();
        environment_.sync_directory(folder);
        replace(path("pending"));
        environment_.remove(path("installing"));
        environment_.sync_directory(folder);
        environment_.remove(path("pending"));
    }

    [[noreturn]] void throw_damaged(std::string const& how) const {
        throw error(errc::data_corrupted, "the replicated database in \"" + directory_ + "\" is damaged")
            .with_detail(how)
            .with_hint("Stop this node, and start it with an empty directory: it gets everything from the others.");
    }

private:
    /// Their folders stay: an environment removes files alone. What can be listed is a folder.
    void remove_files(std::string const& folder) {
        if (!environment_.exists(folder)) return;
        for (std::string const& name : environment_.list(folder)) {
            std::string const at = env::join(folder, name);
            bool is_folder = true;
            try {
                environment_.list(at);
            } catch (error const&) {
                is_folder = false;
            }
            if (is_folder) remove_files(at);
            else environment_.remove(at);
        }
        environment_.sync_directory(folder);
    }

    Environment environment_;
    std::string directory_;
};

}  // namespace phantomdb::cluster
