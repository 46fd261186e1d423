/// @file Defines what instance/data_directory.hpp declares.
#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/storage/forgetful_log.hpp>

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb {

namespace detail {

/// The directories that this process has open, by their real paths.
class open_directories {
public:
    static open_directories& all() {
        static open_directories& only = *new open_directories;  // outlives databases that are static themselves
        return only;
    }

    std::shared_ptr<data_directory> find_or_open(std::string const& directory,
                                                 function_ref<std::unique_ptr<data_directory>()> make) {
        // With the process, as a child that was forked has no threads to serve what its parent has open.
        std::string const place = std::to_string(env::process_id()) + ":" + env::real_path(directory);
        std::unique_lock hold(mutex_);
        for (;;) {
            auto const found = open_.find(place);
            if (found == open_.end()) break;
            if (auto there = found->second.lock()) return there;
            changed_.wait(hold);  // somebody opens or closes it
        }
        open_[place];
        hold.unlock();
        try {
            std::shared_ptr<data_directory> made(make().release(), [this, place](data_directory* last) {
                delete last;
                forget(place);
            });
            hold.lock();
            open_[place] = made;
            changed_.notify_all();
            return made;
        } catch (...) {
            if (hold.owns_lock()) hold.unlock();
            forget(place);
            throw;
        }
    }

private:
    void forget(std::string const& place) {
        {
            std::lock_guard const hold(mutex_);
            open_.erase(place);
        }
        changed_.notify_all();
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    std::map<std::string, std::weak_ptr<data_directory>> open_;  // expired: being opened or closed
};

/// Throws `feature_not_supported` for a URL or a libpq connection string, which would otherwise become a new directory. The
/// message does not repeat it, as it may contain a password.
void refuse_server_address(std::string_view directory) {
    std::size_t const scheme_end = directory.find("://");
    bool const is_url = scheme_end != directory.npos && scheme_end > 1 &&  // One letter is a drive of Windows.
                        directory.find_first_of("/\\") > scheme_end;
    bool is_keyword_list = false;
    for (std::string_view const keyword : {"host=", "hostaddr=", "port=", "dbname=", "user="})
        is_keyword_list = is_keyword_list || (directory.starts_with(keyword) && directory.find(' ') != directory.npos);
    if (!is_url && !is_keyword_list) return;
    throw error(errc::feature_not_supported, "opening a database by a server address is not supported")
        .with_hint(
            "Give the path of a directory. `open` also takes a postgresql:// URL in a program that links "
            "phantomdb::client. If a directory has this name, put \"./\" before it.");
}

}  // namespace detail

data_directory::data_directory(std::unique_ptr<engine> opened) noexcept : engine_(std::move(opened)) {}
data_directory::~data_directory() = default;

std::shared_ptr<data_directory> data_directory::share(std::string const& directory,
                                                      function_ref<std::unique_ptr<data_directory>()> make) {
    detail::refuse_server_address(directory);
    return detail::open_directories::all().find_or_open(directory, [&] {
        auto const keys = encryption::unlock(directory, nullptr);
        auto opened = make();
        // Data that matter may come now, so `phantomd --faults` must not take the directory again; it writes its mark anew.
        env::native machine;
        if (std::string const mark = env::join(directory, "phantomdb.faults"); machine.exists(mark))
            machine.remove(mark);
        return opened;
    });
}

std::shared_ptr<data_directory> data_directory::open(std::string const& directory) {
    return share(directory, [&] {
        if (detail::open_with_sql_library != nullptr && log_archive::is_url(log_archive::folder_of(directory)))
            return detail::open_with_sql_library(directory);
        auto parts = std::make_unique<engine>(mvcc::local_shard::open(directory, log_archive::as_chosen(directory)));
        parts->directory = directory;
        return std::make_unique<data_directory>(std::move(parts));
    });
}

std::shared_ptr<data_directory> data_directory::in_memory() {
    // The store wants a place, though nothing is written there unless a checkpoint is asked for.
    std::random_device seed;
    std::string const place =
        env::join(env::scratch_directory(), "phantomdb-" + std::to_string(seed()) + std::to_string(seed()));
    mvcc::shard_options options;
    options.in_memory = true;
    options.background = false;
    options.open_log = [](storage::lsn_type applied) { return std::make_unique<storage::forgetful_log>(applied); };
    auto parts = std::make_unique<engine>();
    parts->temporary = place;
    parts->use(mvcc::local_shard::open(place, std::move(options)));
    parts->read_catalog();
    parts->packing.enable(true);
    return std::make_shared<data_directory>(std::move(parts));
}

void data_directory::checkpoint() {
    engine_->checkpoint();
    if (engine_->shard == nullptr) return;
    for (auto const& store : mvcc::other_stores(*engine_->shard)) store->checkpoint();
}

}  // namespace phantomdb
