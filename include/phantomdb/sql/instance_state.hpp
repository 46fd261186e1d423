/// @file Defines `instance::shared_state`: what the sessions of a data directory share. Private to the library.
#pragma once

#include <phantomdb/base/late_pointer.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/mvcc/shard_fwd.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace phantomdb::env {
class worker_pool;
}  // namespace phantomdb::env

namespace phantomdb::exec {
class reservation_ledger;
}  // namespace phantomdb::exec

namespace phantomdb::cluster {
class cluster_clock;
}  // namespace phantomdb::cluster

namespace phantomdb::sql {

class notification_hub;
class reader_barriers;
class reload_listeners;
class retrying_task;
class replicated_instance;
class saga_service;
class session;
class session_core;
class slot_registry;
class statement_timer;
class table_statistics;
class usage_statistics;
struct snapshot_registry;

namespace access {
class login_tickets;
}  // namespace access

namespace backups {
class service;
}  // namespace backups

namespace monitor {
class records;
}  // namespace monitor

/// Who a session is; `core->watch` has what it does. Guarded by `shared_state::sessions_mutex`.
struct session_activity {
    session_core* core = nullptr;
    schema::object_id role = 0;
    std::string database, user, application_name, client_address;
    std::int64_t started = 0;
    bool is_worker = false;  ///< as in `session_options`
};

/// What a session does to the storage of a table, as pg_stat_progress_cluster, …_vacuum and …_create_index show it.
struct maintenance_work {
    enum class kind : std::uint8_t {
        move,
        vacuum,
        vacuum_full,
        create_index,
        create_index_concurrently,
        reindex_concurrently,
        rewrite,
        copy_from,
        copy_to
    };

    std::string database;
    kind what = kind::move;
    schema::object_id table = 0;
    schema::object_id index = 0;        ///< of the table, where one of them is the turn; else 0
    std::uint64_t done = 0, total = 0;  ///< keys
    std::int64_t indexes_done = 0;      ///< of those whose turn comes after the table's
    bool is_loading = false;            ///< An index build has read the table, and writes its sorted entries.
    std::uint64_t bytes = 0;            ///< COPY counts them. Its `total` includes the rows that WHERE excludes.
    schema::object_id role = 0;
};

/// Lives in the engine that it refers to, and ends before the shard does.
///
/// Each feature's state is behind a pointer to a declared type, so only the feature's users include its header. The
/// constant `unique_ptr`s are never null.
struct instance::shared_state {
    /// Puts into `opened` what is missing there: all of it, or nothing where typed databases were first.
    shared_state(data_directory::engine& opened, std::string directory, instance_options const& options);
    ~shared_state();

    data_directory::engine& engine;
    std::map<std::string, std::string> given;     ///< settings of who opened it, by name
    sql::configuration configuration;             ///< before what is opened by it
    std::unique_ptr<monitor::records> monitored;  ///< before the replica and the shard, which report to it
    std::unique_ptr<access::login_tickets> const tickets;
    std::unique_ptr<reload_listeners> const reloads;
    std::shared_ptr<cluster::cluster_clock> const clock;  ///< On a single server, this is the system clock.
    late_pointer<cluster::replica> replica;               ///< null while the log is this machine's
    /// Where opening fails half-way, the shard ends before the replica, which may have its log.
    struct closing {
        data_directory::engine& of;
        bool is_new;
        ~closing() {
            if (is_new) of.close();
        }
    } closes;
    std::unique_ptr<mvcc::local_shard>& shard;
    late_pointer<replicated_instance> replicated;
    std::shared_ptr<cluster_starter> const starter;  ///< It may be null.
    exec::stored_catalog& catalog;
    exec::row_numbers& numbers;
    exec::sequence_states& sequences;
    std::unique_ptr<exec::reservation_ledger> const reservations;
    std::unique_ptr<env::worker_pool> const workers;
    std::unique_ptr<statement_timer> const timer;
    std::unique_ptr<usage_statistics> const usage;
    std::unique_ptr<table_statistics> const statistics;
    std::unique_ptr<notification_hub> const notifications;
    std::unique_ptr<slot_registry> const replication_slots;
    std::unique_ptr<slot_registry> const origins;  ///< It has the holders of replication origins, by their keys.
    std::unique_ptr<snapshot_registry> const exports;
    std::shared_ptr<saga_service> sagas;  ///< ends first: its workers have sessions
    std::atomic<std::uint64_t> advisory_owner{1};

    std::mutex sessions_mutex;
    std::map<std::int32_t, session_activity> sessions;
    std::int32_t next_session = 1;
    std::uint64_t sessions_begun = 0;
    std::uint64_t cache_hits = 0, cache_misses = 0;  ///< of the sessions that are over
    std::map<std::int32_t, maintenance_work> work;   ///< by session; guarded by `sessions_mutex`
    std::set<schema::object_id> temporary_schemas;   ///< of living sessions; guarded by `sessions_mutex`
    /// Sessions that took part in typed transactions, for the next ones; by database and schema. They refer to this.
    std::mutex idle_mutex;
    std::multimap<std::string, std::unique_ptr<session>> idle_sessions;
    std::mutex backup_mutex;                   ///< held by the session that writes a backup
    std::int64_t opened_at = 0;                ///< µs since 2000-01-01 UTC
    std::atomic<std::int64_t> reloaded_at{0};  ///< It is 0 until the configuration is read a second time.
    std::unique_ptr<reader_barriers> const barriers;
    std::shared_ptr<backups::service> backup_service;  ///< It is null unless the archive is a repository.
    std::shared_ptr<retrying_task>
        key_rotation;  ///< It finishes a rotation of the data keys that a stop has interrupted.

    /// Reads the configuration again, and tells the shard. Sessions take it over at their next transaction.
    bool reload();
    /// How lock errors name a key: 'row (…) of table "t"' needs the catalog.
    std::string describe_key(std::string_view key) const;

private:
    friend class cluster_starter;

    std::unique_ptr<cluster::replica> replica_of(std::string const& directory, instance_options const& options) const;
    std::unique_ptr<mvcc::local_shard>& open_shard(std::string directory, instance_options const& options);
    exec::stored_catalog& open_catalog(instance_options const& options);
    void join_group(instance_options const& options);
    void tell_group_rules();
    void start_tasks(instance_options const& options);
};

}  // namespace phantomdb::sql
