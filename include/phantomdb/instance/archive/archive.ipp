/// @file Defines what instance/archive/archive.hpp declares.
///
/// 1. Each commit enters the log with its time (marks.hpp).
/// 2. Once a second, and on closing, a thread copies what has become durable. Commits never wait for it.
/// 3. The log keeps everything from the last archived record on. That record has to be the same on both sides, which proves that the
///    archive and the directory have one history.
/// 4. Directory and archive each hold a note with a common random number and the other's path. So neither a restored directory nor a copy
///    writes into the original's archive. For a repository, the directory's note has its own path behind that number.
#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/archive/files.hpp>
#include <phantomdb/instance/archive/marks.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/mvcc/directory_lock.hpp>
#include <phantomdb/storage/persistent_store.hpp>
#include <phantomdb/value/datum.hpp>

#include <algorithm>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace phantomdb::log_archive {

namespace {

constexpr char note_in_directory[] = "phantomdb.archive", note_in_archive[] = "owner";

struct note {
    std::string identity, other_path;
    friend bool operator==(note const&, note const&) = default;
};

note read_note(std::string const& path) {
    env::native environment;
    if (!environment.exists(path)) return {};
    std::string const text = storage::detail::read_whole(environment, path);
    std::size_t const end = text.find('\n');
    if (end == std::string::npos || end + 1 == text.size())
        throw error(errc::data_corrupted, "file \"" + path + "\" is damaged")
            .with_hint("Remove it, and begin a new archive with phantomd --archive.");
    return {text.substr(0, end), text.substr(end + 1)};
}

void write_note(std::string const& path, note const& content) {
    if (read_note(path) == content) return;
    env::native environment;
    auto file = environment.open(path + ".unfinished", env::open_mode::create);
    file.write_at(0, content.identity + "\n" + content.other_path);
    file.sync();
    environment.rename(path + ".unfinished", path);
    environment.sync_directory(env::parent(path));
}

error foreign_archive(std::string const& location) {
    return error(errc::object_not_in_prerequisite_state,
                 "archive \"" + location + "\" is missing, or belongs to another directory")
        .with_hint(
            "Mount it. If this directory was moved or copied, start phantomd once with --archive FOLDER or "
            "--no-archive.");
}

std::string own_path_in(note const& chosen) { return chosen.identity.substr(chosen.identity.find(' ') + 1); }

std::string new_archive_identity() {
    char random[8];
    env::native().fill_random(random);
    return std::to_string(codec::load_fixed<std::uint64_t>(random));
}

void choose_repository(std::string const& directory, std::string const& url) {
    std::string const path = env::join(directory, note_in_directory),
                      own_path = env::join(env::real_path(directory), "");
    note const earlier = read_note(path);
    if (earlier.other_path == url && own_path_in(earlier) != own_path && folder_of(own_path_in(earlier)) == url) {
        throw error(errc::duplicate_file,
                    "archive \"" + url + "\" belongs to directory \"" + own_path_in(earlier) + '"')
            .with_hint("A copied directory needs an archive of its own.");
    }
    write_note(path,
               {(earlier.identity.empty() ? new_archive_identity() : identity_of(directory)) + ' ' + own_path, url});
}

class archived_log final : public storage::log_kind {
public:
    archived_log(std::unique_ptr<log_kind> log, std::string folder, note owner, mvcc::background_listener listener,
                 repository_opener open_repository)
        : log_(std::move(log)),
          folder_(std::move(folder)),
          owner_(std::move(owner)),
          listener_(std::move(listener)),
          open_repository_(std::move(open_repository)) {
        task_.start_with_last_round(interval, [this](bool) { return round(); });
    }

    storage::lsn_type append(std::string_view batch, epoch_type in) override { return append_behind({}, batch, in); }
    storage::lsn_type append_behind(std::span<storage::lsn_type const> builds_on, std::string_view batch,
                                    epoch_type in) override {
        return log_->append_behind(builds_on, std::string(time_mark(now()).bytes()).append(batch), in);
    }
    void truncate(storage::lsn_type below) override { log_->truncate(std::min(below, statistics().archive.lsn)); }
    storage::log_statistics statistics() const override {
        storage::log_statistics all = log_->statistics();
        std::lock_guard const hold(mutex_);
        all.archive = figures_;
        return all;
    }

    void wait_durable(storage::lsn_type lsn, epoch_type in) override { log_->wait_durable(lsn, in); }
    void wait_written(storage::lsn_type lsn, epoch_type in) override { log_->wait_written(lsn, in); }
    bool is_refused(storage::lsn_type lsn) const override { return log_->is_refused(lsn); }
    storage::lsn_type durable() const override { return log_->durable(); }
    storage::lsn_type last() const override { return log_->last(); }
    void read(storage::lsn_type from, storage::log_reader const& reader) override { log_->read(from, reader); }
    bool give_up_spares() override { return log_->give_up_spares(); }
    void keep_spares(std::size_t most) override { log_->keep_spares(most); }
    void verify(storage::verification const& to) const override { log_->verify(to); }

private:
    static constexpr std::chrono::seconds interval{1};

    std::chrono::seconds round() {
        try {
            attempt();
        } catch (std::exception const&) {  // no memory even to report: the next round tries again
            target_.reset();
        }
        return interval;
    }

    void attempt() {
        std::optional<error> failure;
        try {
            copy();
        } catch (error const& e) {
            target_.reset();
            failure = e;
            std::lock_guard const hold(mutex_);
            ++figures_.failures;
            figures_.failed_at_us = now().time_since_epoch().count();
        }
        bool const had_failed = std::exchange(has_failed_, failure.has_value());
        if (listener_ && (had_failed || failure)) listener_({mvcc::background_task::archive, failure, interval});
    }

    void copy() {
        if (target_ && log_->durable() == target_->last()) return;
        if (is_url(folder_)) require_original(owner_.other_path);
        else if (read_note(env::join(folder_, note_in_archive)) != owner_) throw foreign_archive(folder_);
        if (target_) target_->check();
        else
            target_ = is_url(folder_) ? open_repository_(identity_of(owner_.other_path))
                                      : std::make_unique<appender>(folder_);
        storage::lsn_type const from = target_->last(), durable = log_->durable();
        bool continues = from == 0, is_verified = false;
        log_->read(from, [&](storage::lsn_type lsn, std::string_view batch) {
            bool const skips = target_->last() != 0 && lsn > target_->last() + 1;
            if (skips && !std::exchange(is_verified, true)) require_sound_log();
            if (continues) return target_->add(lsn, batch);
            continues = lsn == from && target_->ends_with(batch);
            if (!continues) throw_diverged();
        });
        if (target_->last() < durable) require_sound_log();
        if (!continues) throw_diverged();
        target_->sync();
        std::lock_guard const hold(mutex_);
        ++figures_.copies;
        figures_.lsn = target_->last();
        figures_.segment = target_->newest_segment();
        figures_.copied_at_us = now().time_since_epoch().count();
    }

    /// Numbers are skipped after refused commits, but also where reading passes over damage. The archive has to end before that.
    void require_sound_log() {
        target_->sync();
        auto const refuse = [](storage::finding const& damage) {
            throw error(errc::data_corrupted, "log file \"" + damage.file + "\" is damaged at offset " +
                                                  std::to_string(damage.offset) + ", so the archive cannot go on")
                .with_hint("Take a backup now, restore it, and give the new directory a new archive.");
        };
        log_->verify({refuse, {}});
    }

    [[noreturn]] void throw_diverged() const {
        throw error(errc::object_not_in_prerequisite_state,
                    "the commit log does not continue archive \"" + folder_ + "\"")
            .with_hint("Start phantomd with --archive and an empty folder, then take a backup.");
    }

    std::unique_ptr<log_kind> const log_;
    std::string const folder_;
    note const owner_;
    mvcc::background_listener const listener_;
    repository_opener const open_repository_;
    std::unique_ptr<record_appender> target_;  // the thread's, as is `has_failed_`
    bool has_failed_ = false;

    mutable std::mutex mutex_;
    storage::archive_statistics figures_;
    env::repeating_task task_;  // last: it uses all of the above
};

}  // namespace

void choose(std::string const& directory, std::string const& folder) {
    env::native environment;
    auto const alone = mvcc::lock_directory(environment, directory, true);
    std::string const own_note = env::join(directory, note_in_directory),
                      other_note = env::join(folder, note_in_archive);
    if (folder.empty()) return environment.remove(own_note), environment.sync_directory(directory);

    if (is_url(folder)) return choose_repository(directory, folder);

    env::create_own_directory(environment, folder);
    std::string identity = identity_of(directory);
    auto names = environment.list(folder);
    std::erase_if(names, [](std::string const& name) { return name == "lost+found" || name.ends_with(".unfinished"); });
    if (!names.empty()) {
        note const owner = read_note(other_note);
        bool const is_copy = owner.other_path != env::real_path(directory) &&
                             environment.exists(env::join(owner.other_path, note_in_directory));
        if (identity.empty() || owner.identity != identity || is_copy) {
            throw error(errc::duplicate_file,
                        "folder \"" + folder + "\" is not empty, and not the archive of this directory")
                .with_hint("Name an empty folder. A restored or copied directory needs an archive of its own.");
        }
    }
    if (identity.empty()) identity = new_archive_identity();
    write_note(own_note, {identity, env::real_path(folder)});
    write_note(other_note, {identity, env::real_path(directory)});
}

std::string folder_of(std::string const& directory) {
    return read_note(env::join(directory, note_in_directory)).other_path;
}

std::string identity_of(std::string const& directory) {
    std::string const identity = read_note(env::join(directory, note_in_directory)).identity;
    return identity.substr(0, identity.find(' '));
}

void require_original(std::string const& directory) {
    note const chosen = read_note(env::join(directory, note_in_directory));
    if (own_path_in(chosen) != env::join(env::real_path(directory), "")) throw foreign_archive(chosen.other_path);
}

void refuse_plain_archive(std::string const& directory, std::string const& location) {
    if (location.empty() || is_url(location) || !encryption::is_encrypted(directory)) return;
    throw error(errc::feature_not_supported, "an encrypted database cannot archive to a plain folder")
        .with_hint("Name the folder as a URL, such as file:///backups/shop, to get an encrypted archive.");
}

mvcc::shard_options as_chosen(std::string const& directory, mvcc::shard_options options,
                              repository_opener open_repository) {
    note const chosen = read_note(env::join(directory, note_in_directory));
    if (chosen.other_path.empty()) return options;
    refuse_plain_archive(directory, chosen.other_path);
    if (is_url(chosen.other_path) && !open_repository) {
        throw error(errc::feature_not_supported,
                    "directory \"" + directory + "\" archives to object storage, which needs the SQL library")
            .with_hint("Include <phantomdb/sql.hpp> and link phantomdb::sql.");
    }
    options.log.segment_bytes = segment_bytes;  // the newest segment is read whole for each copy
    options.wrap_log = [chosen, open = std::move(open_repository), owner = env::real_path(directory),
                        listener = options.on_background_event](std::unique_ptr<storage::log_kind> log) {
        return std::make_unique<archived_log>(std::move(log), chosen.other_path, note{chosen.identity, owner}, listener,
                                              open);
    };
    return options;
}

}  // namespace phantomdb::log_archive
