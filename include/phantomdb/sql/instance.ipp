#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/machine_memory.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/env/worker_pool.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/backups/service.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/follower_sessions.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/moments.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/reload_listeners.hpp>
#include <phantomdb/sql/replica_node.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/sagas/service.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/exported_snapshots.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/reader_barriers.hpp>
#include <phantomdb/sql/session/slot_registry.hpp>
#include <phantomdb/sql/shards/founding.hpp>
#include <phantomdb/sql/statement_timer.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>
#include <phantomdb/sql/system/tables.hpp>
#include <phantomdb/sql/tls_settings.hpp>
#include <phantomdb/sql/usage_statistics.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>
#include <phantomdb/table/reservations/reservation_ledger.hpp>

#include <random>
#include <set>
#include <thread>

namespace phantomdb::sql {

namespace {

std::map<std::string, std::string> settings_of(instance_options const& options) {
    auto made = options.settings;
    auto say = [&](char const* name, auto const& value, std::uint64_t unit) {
        if (value) made[name] = std::to_string((*value + unit - 1) / unit);
    };
    auto say_flag = [&](char const* name, std::optional<bool> value) {
        if (value) made[name] = *value ? "on" : "off";
    };
    say("shared_buffers", options.cache_bytes, 8 << 10);
    say("phantomdb.lsm_write_buffer", options.write_buffer_bytes, 1 << 10);
    say("phantomdb.background_write_rate", options.background_bytes_per_second, 1 << 10);
    say("max_wal_size", options.checkpoint_log_bytes, 1 << 20);
    say("checkpoint_timeout", options.checkpoint_seconds, 1);
    say_flag("fsync", options.sync);
    say_flag("wal_recycle", options.recycle_log);
    if (!options.synchronous_commit) made["synchronous_commit"] = "off";
    return made;
}

std::uint64_t memory_limit(configuration const& settings) {
    std::int64_t const said = settings.number("phantomdb.query_memory") << 20;
    return static_cast<std::uint64_t>(said != 0 ? said : env::machine_memory() / 4 * 3);
}

/// What the settings say to the store.
mvcc::store_tuning tuning_of(configuration const& settings) {
    auto bytes = [&](char const* name, std::uint64_t unit) {
        return static_cast<std::uint64_t>(settings.number(name)) * unit;
    };
    std::uint64_t const limit = memory_limit(settings);
    mvcc::store_tuning made;
    made.store.cache_bytes = std::min(bytes("shared_buffers", 8 << 10), limit / 2);
    made.store.side_cache_bytes = (limit - made.store.cache_bytes) / 8;
    made.store.write_buffer_bytes = std::min(bytes("phantomdb.lsm_write_buffer", 1 << 10), limit / 16);
    made.store.background_bytes_per_second = bytes("phantomdb.background_write_rate", 1 << 10);
    made.store.sync = settings.value("fsync") == "on";
    made.checkpoint_log_bytes = bytes("max_wal_size", 1 << 20);
    made.checkpoint_seconds = bytes("checkpoint_timeout", 1);
    made.recycle_log = settings.value("wal_recycle") == "on";
    made.recycled_segments = (bytes("min_wal_size", 1 << 20) - 1) / storage::local_log_options{}.segment_bytes + 1;
    return made;
}

mvcc::shard_options shard_options_of(mvcc::store_tuning const& tuning, mvcc::background_listener listener,
                                     instance::shared_state const& shared) {
    mvcc::shard_options made;
    made.checkpoint_log_bytes = tuning.checkpoint_log_bytes;
    made.checkpoint_timeout = std::chrono::seconds(tuning.checkpoint_seconds);
    made.store = tuning.store;
    made.log.sync = tuning.store.sync;
    made.log.recycled_segments = tuning.recycle_log ? tuning.recycled_segments : 0;
    made.on_background_event = [&shared, next = std::move(listener)](mvcc::background_event const& event) {
        shared.monitored->note(event);
        if (next) next(event);
    };
    made.wall_clock = [clock = shared.clock] { return clock->now().count(); };
    made.describe_key = [&shared](std::string_view key) { return shared.describe_key(key); };
    return made;
}

void configure_spilling(configuration const& settings, mvcc::local_shard& shard) {
    if (storage::spill_account* const account = shard.spill_account())
        account->configure(settings.number("work_mem"), settings.number("phantomdb.operator_memory"),
                           settings.number("temp_file_limit"), -1);
}

/// What the cache leaves is divided between data that can spill and everything else, such as plans and commits.
void limit_memory(configuration const& settings, mvcc::local_shard& shard) {
    std::uint64_t const limit = memory_limit(settings);
    env::memory_gauge::set_limit(static_cast<std::int64_t>(limit));
    std::uint64_t const program_bytes =
        std::min(limit / 8, std::uint64_t{16} << 20);  // Code and stacks are resident too.
    storage::memory_budget::set_bytes((limit - tuning_of(settings).store.cache_bytes - program_bytes) / 4 * 3);
    configure_spilling(settings, shard);
}

/// From whom a node can have everything, should it have lost it.
bool has_others(cluster::cluster_options const& told) { return told.peers.size() > 1 || !told.join.empty(); }

}  // namespace

cluster::replica_host_settings replica_host_settings_of(instance::shared_state const& shared) {
    cluster::replica_host_settings settings;
    settings.tuning = tuning_of(shared.configuration);
    settings.shard = shard_options_of(settings.tuning, {}, shared);
    settings.read_timeout = std::chrono::milliseconds(shared.configuration.number("phantomdb.cluster_timeout"));
    settings.configure_store = [&shared](mvcc::local_shard& store) { configure_spilling(shared.configuration, store); };
    return settings;
}

instance::shared_state::shared_state(data_directory::engine& opened, std::string directory,
                                     instance_options const& options)
    : engine(opened),
      given(settings_of(options)),
      configuration(directory, given),
      monitored(std::make_unique<monitor::records>(directory)),
      tickets(std::make_unique<access::login_tickets>()),
      reloads(std::make_unique<reload_listeners>()),
      clock(std::make_shared<cluster::cluster_clock>()),
      replica(replica_of(directory, options)),
      closes{engine, engine.shard == nullptr},
      shard(open_shard(std::move(directory), options)),
      replicated(replica ? std::make_unique<replicated_instance>(*this) : nullptr),
      starter(options.starter),
      catalog(open_catalog(options)),
      numbers(engine.numbers),
      sequences(*engine.sequences),
      reservations(std::make_unique<exec::reservation_ledger>()),
      workers(std::make_unique<env::worker_pool>()),
      timer(std::make_unique<statement_timer>()),
      usage(std::make_unique<usage_statistics>()),
      statistics(std::make_unique<table_statistics>()),
      notifications(std::make_unique<notification_hub>()),
      replication_slots(std::make_unique<slot_registry>()),
      origins(std::make_unique<slot_registry>()),
      exports(std::make_unique<snapshot_registry>()),
      barriers(std::make_unique<reader_barriers>(shard->changes())) {
    using namespace std::chrono;
    constexpr std::int64_t from_1970_to_2000 = 946'684'800'000'000;
    limit_memory(configuration, *shard);
    opened_at = duration_cast<microseconds>(shard->environment().now().time_since_epoch()).count() - from_1970_to_2000;
    engine.let_definitions_change();
    if (replica || starter) tell_group_rules();
    if (replicated) {
        replicated->keep(engine);
        adopt_cluster_defaults(configuration, shard->view());
    } else {
        try {
            erase_unfinished(shard->begin());
        } catch (error const&) {  // on a full disk, say: later, then
        }
    }
    start_tasks(options);
    sagas = std::make_shared<saga_service>(*this);
    sagas->configure();  // last: steps may run at once, and reload the settings
    if (replicated) replicated->take_calls();
    engine.packing.enable(configuration.value("phantomdb.index_packing") == "on");
}

void instance::shared_state::start_tasks(instance_options const& options) {
    auto const listener = shard_options_of({}, options.on_background_event, *this).on_background_event;
    if (log_archive::is_url(backups::archive_of(shard->directory())))
        backup_service = std::make_shared<backups::service>(*this, listener);
    auto const ring = env::keys_of(shard->directory());
    if (!ring || !ring->is_rotating()) return;
    auto resume = [this, ring, is_done = false](function_ref<void()> step) mutable {
        if (!is_done && ring->is_rotating()) encryption::rotate_data_keys(engine, step);
        is_done = true;
    };
    key_rotation = std::make_shared<retrying_task>(mvcc::background_task::key_rotation, listener, std::chrono::hours(6),
                                                   std::move(resume));
}

std::unique_ptr<log_archive::group_archive> node_archive_of(instance::shared_state const& shared) {
    return backups::open_node_archive(shared.shard->directory(), tls_policy_of(shared.configuration));
}

std::optional<access::ticket_reply> request_ticket(instance const& store, access::login_request const& client) {
    try {
        return codec::unpack<access::ticket_reply>(
            store.shared().replicated->groups().ask(cluster::root_group, cluster::group_request_kind::login,
                                                    codec::pack(client), nullptr, std::chrono::milliseconds(200)));
    } catch (error const& failure) {
        if (failure.code != errc::cannot_connect_now) throw;
        return std::nullopt;
    }
}

/// What typed databases have to heed on a node, or on a server that may become one.
void instance::shared_state::tell_group_rules() {
    engine.group.await_reads = [this] {
        if (!replica) return;
        replica->wait_for_reads(std::chrono::milliseconds(configuration.number("phantomdb.cluster_timeout")), {}, true);
    };
    engine.group.refuse_writes = [this] {
        if (replica && !replica->takes_writes()) throw replica->not_the_leader();
    };
}

exec::stored_catalog& instance::shared_state::open_catalog(instance_options const& options) {
    join_group(options);
    if (engine.catalog) engine.catalog->add_system(add_system_tables);
    else engine.read_catalog(add_system_tables);
    return *engine.catalog;
}

std::unique_ptr<cluster::replica> instance::shared_state::replica_of(std::string const& directory,
                                                                     instance_options const& options) const {
    if (!options.replica) return nullptr;
    refuse_archiving_node(directory);
    cluster::replica_options made = *options.replica;
    made.clock = clock;
    made.directory = directory;
    if (made.cluster.tls) made.cluster.tls->policy = node_tls_policy(configuration);
    made.on_event = [this, next = made.on_event](cluster::replica_event const& event) {
        if (event.group == cluster::root_group) monitored->note(event);
        if (next) next(event);
    };
    made.tick = std::chrono::milliseconds(
        std::max<std::int64_t>(configuration.number("phantomdb.election_timeout") / made.election_ticks, 1));
    made.kept_log_bytes = static_cast<std::uint64_t>(configuration.number("wal_keep_size")) << 20;
    made.buffer_bytes = std::clamp<std::uint64_t>(memory_limit(configuration) / 32, 1 << 20, made.buffer_bytes);
    made.reads_by_lease = configuration.value("phantomdb.read_lease") == "on";
    made.log.sync = configuration.value("fsync") == "on";
    if (configuration.value("wal_recycle") != "on") made.log.recycled_segments = 0;
    return std::make_unique<cluster::replica>(std::move(made));
}

std::unique_ptr<mvcc::local_shard>& instance::shared_state::open_shard(std::string directory,
                                                                       instance_options const& options) {
    net::tls_policy const policy = tls_policy_of(configuration);
    if (!policy.offered_groups().empty()) policy.check();
    if (engine.shard) {
        mvcc::try_tune(*engine.shard, tuning_of(configuration));
        return engine.shard;
    }
    auto how = shard_options_of(tuning_of(configuration), options.on_background_event, *this);
    std::unique_ptr<cluster::local_shards<storage::database_store>> filter;
    if (replica) {
        filter = std::make_unique<cluster::local_shards<storage::database_store>>([this] { return replica->id(); });
        how.before_opening = [this, directory] {
            cluster::finish_first_node(directory);
            replica->before_opening();
        };
        how.open_log = [this](storage::lsn_type applied) { return replica->open_log(applied); };
    }
    if (replica || options.starter) {
        engine.clock = [time = clock] { return time->now().count() + unix_epoch_microseconds; };
        how.may_stage = [this] { return !replica || replica->outdated_node() == raft::nobody; };
        how.around_foreign = [this](auto const& changes, auto const& apply) {
            replicated->around_foreign(changes, apply);
        };
    }
    engine.use(mvcc::local_shard::open(directory, backups::with_archiving(directory, policy, std::move(how)), {},
                                       std::move(filter)));
    return engine.shard;
}

namespace {

/// Whom a node waits for that cannot begin.
std::string awaited_by(cluster::replica const& replica) {
    std::string nodes;
    for (auto const node : replica.awaited_founders()) nodes += (nodes.empty() ? "" : ", ") + std::to_string(node);
    if (nodes.empty()) return "waiting for a majority of the cluster";
    return "waiting for all initial members before a new cluster starts; not reached yet: " + nodes;
}

}  // namespace

/// Returns once there is a catalog: this node's, where it leads first, or another's.
void instance::shared_state::join_group(instance_options const& options) {
    if (!replica) return;
    replica->start(*replicated);
    std::string const key = exec::stored_catalog::change_key();
    auto const begin = [this] { return shard->begin(); };
    auto said = std::chrono::steady_clock::now();
    while (!shard->view().get(key)) {
        if (replica->is_forgetful())
            throw error(errc::data_corrupted, "the other nodes know this one by what it had stored before");
        if (options.gives_up && options.gives_up()) {
            throw error(sqlstate{"57P01"}, "stopped while waiting for the cluster");
        }
        if (replica->takes_writes() && !shard->view().get(key)) {
            try {
                commit_founding(*shard, raft::nobody);  // Nodes look for it once they have the catalog.
                exec::stored_catalog const founding(begin);
                continue;
            } catch (error const&) {  // it does not lead any more
            }
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
        if (auto const now = std::chrono::steady_clock::now(); now - said > std::chrono::seconds(2)) {
            said = now;
            if (options.progress) options.progress(awaited_by(*replica), 0, 1);
        }
    }
}

instance::shared_state::~shared_state() {
    sagas->stop();  // first: a step that reloads the settings uses the pointer
    sagas.reset();
    backup_service.reset();
    key_rotation.reset();
    engine.packing.stop();
    idle_sessions.clear();
    if (replicated) replicated->stop();
    engine.close();
}

bool instance::shared_state::reload() {
    bool const is_valid = configuration.reload();
    reloads->notify();  // Rules and certificates have files of their own.
    if (replica) replica->reload_tls(node_tls_policy(configuration));
    if (!is_valid) return false;
    reloaded_at = monitor::moment_now();
    mvcc::try_tune(*shard, tuning_of(configuration));
    limit_memory(configuration, *shard);
    if (replicated) replicated->configure_groups();
    if (sagas) sagas->configure();
    engine.packing.enable(configuration.value("phantomdb.index_packing") == "on");
    return true;
}

namespace {

/// What a lock for definitions (table/definition_locks.hpp) is about.
std::string described_definition(schema::catalog const& catalog, std::string_view key) {
    if (key.size() > 2 * schema::id_bytes)  // a name, behind its name space and parent
        return "\"" + std::string(key.substr(2 * schema::id_bytes + 1)) + "\"";
    schema::object_id id = 0;
    for (char byte : key.substr(schema::id_bytes)) id = id << 8 | static_cast<unsigned char>(byte);
    if (auto const table = catalog.table(id)) return "table \"" + table->name + "\"";
    if (auto const view = catalog.view(id)) return "view \"" + view->name + "\"";
    if (auto const home = catalog.schema(id)) return "schema \"" + home->name + "\"";
    if (auto const role = catalog.role(id)) return "role \"" + role->name + "\"";
    return "object " + std::to_string(id);
}

}  // namespace

std::string instance::shared_state::describe_key(std::string_view key) const {
    key = mvcc::first_locked_key(key);
    if (key.size() < schema::id_bytes) return "a name";
    schema::object_id id = 0;
    for (char byte : key.substr(0, schema::id_bytes)) id = id << 8 | static_cast<unsigned char>(byte);
    auto snapshot = catalog.current();
    if (id == schema::catalog_records_id) return "definition of " + described_definition(*snapshot, key);
    if (id == schema::group_records_id) return "the shards of a table";
    if (id == schema::replication_slots_id) return "replication slots";
    if (id == schema::origins_and_epochs_id) return "replication origins";
    if (id == schema::unfinished_indexes_id) {
        auto const table = snapshot->table(storage::object_of(key.substr(schema::id_bytes)));
        return table ? "index build on table \"" + table->name + "\"" : "an index build";
    }
    if (id == schema::lock_names_id && key.size() == 2 * schema::id_bytes) {
        for (char byte : key.substr(schema::id_bytes)) id = id << 8 | static_cast<unsigned char>(byte);
        auto table = snapshot->table(id);
        return table ? "table \"" + table->name + "\"" : "a table";
    }
    if (auto table = snapshot->table(id)) return "row in relation \"" + table->name + "\"";
    for (auto const& [unused, table] : snapshot->tables()) {
        for (auto const& index : table->indexes) {
            if (index.id == id) return "key in index \"" + index.name + "\"";
        }
    }
    return "advisory lock";
}

instance::instance(std::shared_ptr<data_directory> home)
    : home_(std::move(home)), state_(static_cast<shared_state*>(home_->parts().sql_part.get())) {}
instance::instance(instance const&) noexcept = default;
instance::instance(instance&&) noexcept = default;
instance& instance::operator=(instance const&) noexcept = default;
instance& instance::operator=(instance&&) noexcept = default;
instance::~instance() = default;

namespace {

std::unique_ptr<data_directory> open_with_sql(std::string const& directory, instance_options const& options) {
    auto parts = std::make_unique<data_directory::engine>();
    auto const shared = std::make_shared<instance::shared_state>(*parts, directory, options);
    parts->sql_part = shared;
    if (options.replica) parts->node = std::make_shared<replica_node>(*shared);
    return std::make_unique<data_directory>(std::move(parts));
}

/// Older versions kept rules of tables as text alone.
void adopt_older_tables(instance& opened) {
    std::set<std::string> databases;
    auto const catalog = opened.shared().catalog.current();
    for (auto const& [id, table] : catalog->tables()) {
        auto const home = id >= schema::first_user_id && lacks_codes(*table) ? catalog->schema(table->schema) : nullptr;
        if (home) databases.insert(catalog->database(home->database)->name);
    }
    for (std::string const& name : databases) {
        session_options how;
        how.database = name;
        try {
            session(opened, std::move(how)).adopt_older_tables();
        } catch (error const&) {  // on a full disk, say: when it is opened next
        }
    }
}

/// Whether who opens a directory again wants what is in force there.
bool agrees(instance::shared_state const& there, instance_options const& options) {
    if (options.replica) return false;
    for (auto const& [name, text] : settings_of(options)) {
        auto const known = there.given.find(name);
        if (known == there.given.end() || known->second != text) return false;
    }
    return true;
}

}  // namespace

std::unique_ptr<data_directory> open_unshared(std::string const& directory, instance_options options) {
    if (options.replica && holds_single_server(directory)) {
        cluster::try_listening(options.replica->cluster);
        if (options.progress) options.progress("becoming the first node of a cluster", 0, 0);
        convert_to_first_node(directory, options.replica->cluster);
    }
    try {
        return open_with_sql(directory, options);
    } catch (error const& e) {
        if (e.code != errc::data_corrupted || !options.replica || !has_others(options.replica->cluster)) throw;
        auto anew = std::make_shared<cluster::replica_options>(*options.replica);
        anew->begins_anew = e.message + (e.detail.empty() ? "" : ": " + e.detail);
        options.replica = std::move(anew);
        return open_with_sql(directory, options);
    }
}

instance instance::open(std::filesystem::path const& directory, instance_options options) {
    if (!options.create && !std::filesystem::exists(directory / "log")) {
        throw error(errc::io_error, "there is no database in \"" + directory.string() + "\"");
    }
    if (options.progress) options.progress("opening", 0, 0);
    auto const keys = options.key ? encryption::unlock(directory.string(), options.key.get()) : nullptr;
    bool is_new = false;
    auto home = data_directory::share(directory.string(), [&] {
        is_new = true;
        return open_unshared(directory.string(), options);
    });
    instance made = join(std::move(home), options);
    if (!is_new && !agrees(*made.state_, options)) {
        throw error(sqlstate{"55P02"}, "this program has \"" + directory.string() + "\" open with other settings")
            .with_hint("Pass the settings where the database is first opened; later callers share them.");
    }
    if (is_new && !options.replica) adopt_older_tables(made);
    if (options.progress) {
        auto replayed = made.state_->shard->statistics().replayed;
        options.progress("log replayed", replayed, replayed);
    }
    return made;
}

instance instance::join(std::shared_ptr<data_directory> home, instance_options const& options) {
    auto& parts = home->parts();
    if (parts.simulation) {
        throw error(errc::feature_not_supported, "simulated nodes do not run SQL")
            .with_hint("Use typed queries that are constants, or test against phantomd --faults.");
    }
    {
        std::lock_guard const alone(parts.joining);
        if (!parts.sql_part) parts.sql_part = std::make_shared<shared_state>(parts, parts.shard->directory(), options);
    }
    return instance(std::move(home));
}

instance instance::in_memory() {
    // A directory in memory where the system has one: the log needs a place, but not to outlive us.
    std::filesystem::path const base = env::scratch_directory();
    std::random_device seed;
    auto directory = base / ("phantomdb-" + std::to_string(seed()) + std::to_string(seed()));
    instance_options options;
    options.synchronous_commit = false;
    std::shared_ptr<data_directory> home = open_with_sql(directory.string(), options);
    home->parts().temporary = directory.string();
    return instance(std::move(home));
}

std::optional<schema::role_descriptor> instance::find_role(std::string_view name) const {
    auto catalog = state_->catalog.current();
    auto const* found = catalog->find_role(name);
    return found ? std::optional(*found) : std::nullopt;
}

bool instance::has_database(std::string_view name) const {
    return state_->catalog.current()->find_database(name) != nullptr;
}

std::string instance::setting(std::string_view name) const { return state_->configuration.value(name); }

bool instance::password_set() const {
    auto catalog = state_->catalog.current();
    for (auto const& [id, role] : catalog->roles()) {
        if (!role->password.empty()) return true;
    }
    return false;
}

bool instance::superuser_password_set() const { return has_superuser_password(*state_->catalog.current()); }

std::vector<configuration_line> instance::reload() {
    state_->reload();
    std::vector<configuration_line> wrong;
    auto const read = state_->configuration.now();
    for (configuration_line const& line : read->lines) {
        if (!line.problem.empty()) wrong.push_back(line);
    }
    return wrong;
}

cluster::replica* instance::replica() const { return state_->replica.get(); }

bool forwards_sessions(instance const& store) {
    return store.shared().configuration.value("phantomdb.on_follower") == "forward";
}

bool has_default_follower_mode(instance const& store, std::int32_t session) {
    std::lock_guard const hold(store.shared().sessions_mutex);
    return store.shared().sessions.at(session).core->settings.describe("phantomdb.on_follower").source ==
           setting_source::built_in;
}

std::chrono::milliseconds cluster_timeout(instance const& store) {
    return std::chrono::milliseconds(store.shared().configuration.number("phantomdb.cluster_timeout"));
}

void instance::checkpoint() { mvcc::checkpoint_all(*state_->shard); }

instance::statistics instance::counters() const {
    auto counted = state_->shard->statistics();
    statistics made;
    made.commits = counted.commits;
    made.rollbacks = counted.rollbacks;
    made.log_bytes = counted.log.bytes;
    made.log_flushes = counted.log.syncs;
    std::lock_guard hold(state_->sessions_mutex);
    made.sessions = state_->sessions_begun;
    made.cache_hits = state_->cache_hits;
    made.cache_misses = state_->cache_misses;
    for (auto const& [number, one] : state_->sessions) {
        made.cache_hits += one.core->client.cache_hits.load(std::memory_order_relaxed);
        made.cache_misses += one.core->client.cache_misses.load(std::memory_order_relaxed);
    }
    return made;
}

}  // namespace phantomdb::sql
