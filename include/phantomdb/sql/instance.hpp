/// @file Defines `instance`: an open data directory that sessions share.
#pragma once

#include <phantomdb/mvcc/background_event.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {
class data_directory;
}  // namespace phantomdb

namespace phantomdb {
class key_source;
}  // namespace phantomdb

namespace phantomdb::cluster {
class replica;
struct replica_options;
}  // namespace phantomdb::cluster

namespace phantomdb::sql {

class cluster_starter;
struct configuration_line;

struct instance_options {
    bool create = true;              ///< make a new data directory where there is none
    bool synchronous_commit = true;  ///< default of the setting of that name
    /// Settings by name, as on the command line: they win over the files of the directory (sql/configuration.hpp).
    std::map<std::string, std::string> settings;
    // The same for those who embed: what is said here wins over `settings`. In parentheses the setting each stands for.
    std::optional<std::uint64_t> cache_bytes;                  ///< memory for what is read from files (shared_buffers)
    std::optional<std::uint64_t> write_buffer_bytes;           ///< (phantomdb.lsm_write_buffer)
    std::optional<std::uint64_t> background_bytes_per_second;  ///< 0: no limit (phantomdb.background_write_rate)
    std::optional<bool> sync;                                  ///< (fsync)
    std::optional<std::uint64_t> checkpoint_log_bytes;         ///< (max_wal_size)
    std::optional<std::uint64_t> checkpoint_seconds;           ///< (checkpoint_timeout)
    std::optional<bool> recycle_log;                           ///< (wal_recycle)
    /// Told what opening is doing ("replaying log", done, total); may be empty.
    std::function<void(std::string_view step, std::uint64_t done, std::uint64_t total)> progress;
    /// Told of checkpoints and other work in the background that fails or works again, on the thread that does it; may be empty.
    mvcc::background_listener on_background_event;
    /// Makes this a node of a group: its log and part of its directory are the replica's. `directory` of its options is set here.
    std::shared_ptr<cluster::replica_options const> replica;
    /// It lets `phantom.start_cluster` turn a single server into a node. Without it, that function is refused.
    std::shared_ptr<cluster_starter> starter;
    /// Asked while a node waits for its group; true gives up, with 57P01.
    std::function<bool()> gives_up;
    /// The master key of an encrypted directory; see <phantomdb/crypto.hpp>. With it, a new directory is encrypted.
    std::shared_ptr<key_source const> key{};
};

/// One data directory, opened by one process. Thread-safe; copies share it, as do typed databases (database/database.hpp), and the last
/// one closes it. A second process gets F0001 naming the holder's process id.
/// A new directory has the role `postgres` and the databases `postgres`, `template1`.
/// Outlives its sessions.
class instance {
public:
    /// Gives what this process has open under `directory` where it does; 55P02 where that has other settings than `options` name.
    static instance open(std::filesystem::path const& directory, instance_options options = {});
    static instance in_memory();
    /// SQL over what a typed database has open; from the second time on `options` count for nothing.
    static instance join(std::shared_ptr<data_directory> home, instance_options const& options = {});
    instance(instance const&) noexcept;
    instance(instance&&) noexcept;
    instance& operator=(instance const&) noexcept;
    instance& operator=(instance&&) noexcept;
    ~instance();

    /// What is open, for typed databases over the same data: `pdb::database<store> db(data)`.
    std::shared_ptr<data_directory> const& shared_directory() const { return home_; }

    /// For authentication: the role, if there is one.
    std::optional<schema::role_descriptor> find_role(std::string_view name) const;
    bool has_database(std::string_view name) const;
    /// What the configuration says of a setting, in the setting's unit: what sessions begin with. 42704.
    std::string setting(std::string_view name) const;
    /// Whether any role has a password.
    bool password_set() const;
    /// Whether a superuser that can log in has a password.
    bool superuser_password_set() const;

    /// Reads the configuration files again, as pg_reload_conf() does, and puts in force what can change while the database is
    /// open. The lines that are not in force, and why; where one of them cannot be read, everything stays as it was. Throws io_error.
    std::vector<configuration_line> reload();

    /// Brings the store's files up to date, so that the next opening need not replay the log. Throws io_error, disk_full.
    void checkpoint();

    /// Counters for logs and health checks.
    struct statistics {
        std::uint64_t commits = 0, rollbacks = 0, log_bytes = 0, log_flushes = 0, sessions = 0;
        /// Simple queries that found their statement compiled, and those that did not.
        std::uint64_t cache_hits = 0, cache_misses = 0;
    };
    statistics counters() const;
    /// Null where the directory is no node's.
    cluster::replica* replica() const;

    struct shared_state;
    shared_state& shared() const { return *state_; }

private:
    explicit instance(std::shared_ptr<data_directory> home);
    std::shared_ptr<data_directory> home_;
    shared_state* state_;  ///< in `home_`
};

}  // namespace phantomdb::sql
