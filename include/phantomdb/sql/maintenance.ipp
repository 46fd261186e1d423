#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/cluster/resting_log.hpp>
#include <phantomdb/cluster/shards/legacy/local_shards.hpp>
#include <phantomdb/crypto/master_keys.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/archive/groups/group_replay.hpp>
#include <phantomdb/instance/backup_steps.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/backups/chunked_backup.hpp>
#include <phantomdb/sql/bind/rule_check.hpp>
#include <phantomdb/sql/maintenance.hpp>
#include <phantomdb/sql/monitor/audit_log.hpp>
#include <phantomdb/sql/shards/founding.hpp>
#include <phantomdb/sql/tls_settings.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/storage/sealed_lines.hpp>
#include <phantomdb/table/consistency.hpp>
#include <phantomdb/table/feed/restore_history.hpp>
#include <phantomdb/table/feed/slot_records.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

namespace {

/// A restore writes and reads each page once, so a large cache would not help it.
storage::store_options streaming_options() {
    return {.cache_bytes = std::uint64_t{64} << 20, .write_buffer_bytes = std::uint64_t{16} << 20};
}

mvcc::shard_options by_hand() {
    mvcc::shard_options options;
    options.background = false;
    return options;
}

void require_database(env::native& environment, std::string const& directory) {
    encryption::unlock(directory, nullptr);
    if (environment.exists(env::join(directory, "store")) || environment.exists(env::join(directory, "log"))) return;
    throw error(errc::undefined_file, "there is no database in \"" + directory + "\"");
}

bool has_raft_groups(env::native& environment, std::string const& directory) {
    return cluster::is_node(environment, directory) &&
           cluster::load_node_file(environment, directory).value().has_groups;
}

/// A database that nobody has open. That of a node is what the node knows to be committed; it stays on its own disk as it is.
std::unique_ptr<mvcc::local_shard> open_at_rest(env::native& environment, std::string const& directory) {
    auto how = by_hand();
    if (!cluster::is_node(environment, directory)) {
        bool const has_url = log_archive::is_url(log_archive::folder_of(directory));
        auto const policy = has_url ? tls_policy_of(configuration(directory, {})) : net::tls_policy();
        return mvcc::local_shard::open(directory, backups::with_archiving(directory, policy, std::move(how)));
    }
    storage::lsn_type applied = 0;
    how.open_log = [&](storage::lsn_type from) {
        applied = from;
        return std::make_unique<cluster::resting_log>(from);
    };
    how.before_opening = [&] {
        cluster::finish_first_node(directory);
        if (!environment.exists(env::join(env::join(directory, "image"), "installing"))) return;
        throw error(errc::object_not_in_prerequisite_state,
                    "the node in \"" + directory + "\" was stopped while it was installing a snapshot")
            .with_hint("Start phantomd on it once.");
    };
    auto const self = [&] { return cluster::load_node_file(environment, directory).value().node; };
    auto shard = mvcc::local_shard::open(directory, std::move(how), {},
                                         std::make_unique<cluster::local_shards<storage::database_store>>(self));
    cluster::read_committed(environment, directory, applied,
                            [&](storage::logged_batch const& batch) { shard->apply_log({&batch, 1}); });
    return shard;
}

/// The directory that a restore builds in. Gone unless kept.
class building_site {
public:
    building_site(env::native& environment, std::string path) : path_(std::move(path)) {
        env::create_own_directory(environment, path_);
        auto const alone = environment.lock(env::join(path_, "lock"));
        for (auto const& left : std::filesystem::directory_iterator(path_)) {  // by a restore that was killed
            if (left.path().filename() != "lock") std::filesystem::remove_all(left.path());
        }
    }
    building_site(building_site const&) = delete;
    building_site& operator=(building_site const&) = delete;
    ~building_site() {
        std::error_code ignored;
        if (!kept_) std::filesystem::remove_all(path_, ignored);
    }
    std::string in(std::string_view name) const { return env::join(path_, name); }
    std::string const& path() const { return path_; }
    void keep() { kept_ = true; }

private:
    std::string path_;
    bool kept_ = false;
};

constexpr char site_name[] = ".restoring";

/// Whether there is nothing in a directory that exists, but for what file systems have, and what a killed restore has left.
bool has_room_for_restore(env::native& environment, std::string const& directory) {
    auto names = environment.list(directory);
    bool const left = std::erase(names, site_name) > 0;
    std::erase(names, "lost+found");
    auto const is_moved_early = [](std::string const& name) {
        return name == "log" || name.starts_with(env::key_file_name);
    };
    if (left && std::ranges::all_of(names, is_moved_early)) {
        for (std::string const& name : std::exchange(names, {}))
            std::filesystem::remove_all(env::join(directory, name));
    }
    return names.empty();
}

/// Moves what was built in a directory to its place there. The store comes last: a log without it is refused, as incomplete.
void move_up(env::native& environment, building_site const& site, std::string const& directory) {
    auto names = environment.list(site.path());
    std::erase_if(names, [](std::string const& name) {
        return name == "log" || name == "store" || name == "lock" || name == "temp";
    });
    names.insert(names.begin(), "log");
    try {
        for (std::string const& name : names) environment.rename(site.in(name), env::join(directory, name));
        environment.sync_directory(directory);
        environment.rename(site.in("store"), env::join(directory, "store"));
    } catch (...) {
        for (std::string const& name : names) env::remove_tree(env::join(directory, name));
        throw;
    }
    environment.sync_directory(directory);
}

/// Puts an image into a store in batches, in the order of the keys. Memory stays bounded: what was loaded is made durable.
void load(env::native& environment, backup_content const& backup, std::string const& into,
          step_progress const& progress) {
    constexpr std::size_t batch_bytes = std::size_t{1} << 20, between_checkpoints = std::size_t{64} << 20;
    storage::database_store store(environment, into, streaming_options());
    storage::write_batch batch;
    std::size_t since_checkpoint = 0;
    auto const apply = [&] {
        store.apply(batch, backup.facts.lsn);
        since_checkpoint += batch.bytes().size();
        batch.clear();
        while (store.maintain()) {
        }
        if (since_checkpoint < between_checkpoints) return;
        store.checkpoint();
        since_checkpoint = 0;
    };
    backup.read(
        [&](std::string_view key, std::string_view value) {
            batch.put(key, value);
            if (batch.bytes().size() >= batch_bytes) apply();
        },
        progress_of_step(progress, "loading"));
    apply();
    store.checkpoint();
}

/// Returns the path without trailing separators. Throws `duplicate_file` unless it is free.
std::string require_empty_target(std::filesystem::path const& directory) {
    env::native environment;
    std::string target = directory.string();
    while (target.size() > 1 && (target.back() == '/' || target.back() == std::filesystem::path::preferred_separator))
        target.pop_back();
    if (!environment.exists(target) || has_room_for_restore(environment, target)) return target;
    throw error(errc::duplicate_file, "directory \"" + target + "\" is not empty")
        .with_hint("A backup is restored to a directory that does not exist or is empty.");
}

/// Loads and compares the backup under a temporary name, has `finish` add the WAL, and renames the result.
void build_directory(std::string const& target, backup_content const& backup, key_source const* key,
                     step_progress const& progress, function_ref<void(building_site const&)> finish) {
    env::native environment;
    // A directory that exists may be where a disk is mounted, and its parent nobody's business.
    bool const inside = environment.exists(target);
    building_site site(environment, inside ? env::join(target, site_name) : target + site_name);
    auto const keys = encryption::unlock(site.path(), key);
    load(environment, backup, site.in("store"), progress);
    {
        storage::database_store const store(environment, site.in("store"), streaming_options());
        auto const found = storage::facts_of_snapshot(store.snapshot(), progress_of_step(progress, "comparing"));
        if (!same_content(backup.facts, found)) {
            throw error(errc::data_corrupted, "what was restored from \"" + backup.name + "\" is not what it holds")
                .with_detail("It has " + std::to_string(found.entries) + " entries, the backup " +
                             std::to_string(backup.facts.entries) + ".");
        }
    }
    finish(site);
    if (inside) return move_up(environment, site, target);
    environment.rename(site.path(), target);
    site.keep();
    environment.sync_directory(env::parent(target));
}

backup_content verified_file(std::string const& file, key_source const* key, step_progress const& progress) {
    auto read = [file, key](backup_content::visitor visit, storage::image_progress const& report) {
        env::native environment;
        storage::image_chain(environment, file, key).read_entries(visit, report);
    };
    env::native environment;
    return {file, verify_backup(environment, file, progress_of_step(progress, "checking the backup"), key),
            std::move(read)};
}

/// Only where other databases may know this one.
void note_restore(mvcc::local_shard& shard, schema::catalog const& catalog) {
    auto const is_replicated = [](auto const& entry) { return entry.second->replication.origin != 0; };
    if (std::ranges::none_of(catalog.all<schema::database_descriptor>(), is_replicated)) return;
    auto transaction = shard.begin();
    exec::restore_history::add(transaction);
    transaction.commit();
}

/// Consumers may have received commits that the backup lacks, so they must not resume as if nothing had happened.
void erase_restored_slots(mvcc::local_shard& shard) {
    auto transaction = shard.begin();
    if (transaction.get(exec::system_identifier_key())) transaction.erase(exec::system_identifier_key());
    for (auto const& [name, slot] : exec::stored_slots(shard.view())) transaction.erase(exec::slot_key(name));
    exec::purge_slot_history(transaction);
    transaction.commit();
}

/// For a restore to a time: they would bring back all that came after it, as soon as a server starts. Returns how many there were.
std::uint64_t disable_subscriptions(mvcc::local_shard& shard, exec::stored_catalog& catalog) {
    auto const before = catalog.current();
    schema::catalog_edit edit(*before);
    std::uint64_t count = 0;
    for (auto const& [id, stored] : before->all<schema::database_descriptor>()) {
        schema::database_descriptor database = *stored;
        for (auto& subscription : database.replication.subscriptions)
            count += std::exchange(subscription.enabled, false);
        if (!database.replication.subscriptions.empty()) edit.put(std::move(database));
    }
    if (count == 0) return 0;
    auto transaction = shard.begin();
    exec::stored_catalog::write(transaction, *before, edit.now(), edit.take_changes());
    catalog.commit_records(transaction, [&] { transaction.commit(); });
    return count;
}

}  // namespace

backup_facts backup_directory(std::filesystem::path const& directory, std::string const& file,
                              step_progress const& progress, std::string const& since) {
    env::native environment;
    require_database(environment, directory.string());
    refuse_existing(environment, file);
    if (has_raft_groups(environment, directory.string())) {
        throw error(errc::feature_not_supported, "cannot back up a stopped node of a cluster with several Raft groups")
            .with_detail("Its directory may lack some groups, and those that it has may end at different times.")
            .with_hint("Call phantomdb_backup() on any running node.");
    }
    auto const shard = open_at_rest(environment, directory.string());
    return write_backup(*shard, file, progress, since);
}

backup_facts restore_directory(std::string const& file, std::filesystem::path const& directory,
                               step_progress const& progress, recovery_target const& recovery,
                               net::tls_policy const& policy) {
    if (!log_archive::is_url(file)) return restore_backup(file, 0, directory, progress, recovery, policy);
    backups::repository home({file, policy, recovery.key});
    std::exception_ptr damage;
    for (std::uint64_t const id : backups::backups_before(home, recovery.until)) {
        try {
            return restore_backup(file, id, directory, progress, recovery, policy);
        } catch (error const& failure) {
            if (failure.code != errc::data_corrupted) throw;
            if (!damage) damage = std::current_exception();
            if (progress) progress(failure.message + "; looking for an earlier backup", 0, 0);
        }
    }
    std::rethrow_exception(damage);
}

backup_facts restore_backup(std::string const& file, std::uint64_t id, std::filesystem::path const& directory,
                            step_progress const& progress, recovery_target const& recovery,
                            net::tls_policy const& policy) {
    bool const is_repository = log_archive::is_url(file);
    backups::repository_address const archive{is_repository ? file : recovery.archive.string(), policy, recovery.key};
    if (is_repository && !recovery.archive.empty())
        throw error(errc::invalid_parameter_value, "a restore from object storage takes no second archive");
    if (recovery.until && archive.url.empty())
        throw error(errc::invalid_parameter_value, "a restore to a time needs an archive");
    std::string const target = require_empty_target(directory);
    auto const home = is_repository ? std::make_unique<backups::repository>(archive) : nullptr;
    backup_content const backup = home ? backups::content_of(*home, backups::read_manifest(*home, id))
                                       : verified_file(file, recovery.key.get(), progress);
    backup_facts restored{backup.facts.lsn, backup.facts.entries, backup.facts.bytes};
    auto const later = archive.url.empty() ? nullptr
                                           : backups::open_replay(archive, backup, recovery.until,
                                                                  progress_of_step(progress, "checking the archive"));
    build_directory(target, backup, recovery.key.get(), progress, [&](building_site const& site) {
        env::native environment;
        if (later) {
            storage::database_store store(environment, site.in("store"), streaming_options());
            later->apply_to(store, progress_of_step(progress, "replaying the archive"));
            restored.lsn = later->lsn();
            restored.reached = log_archive::text_of(later->reached());
        }
        storage::begin_log(environment, site.in("log"), restored.lsn);
        auto const shard = mvcc::local_shard::open(site.path(), by_hand());
        exec::stored_catalog catalog([&] { return shard->begin(); });
        note_restore(*shard, *catalog.current());
        erase_restored_slots(*shard);
        erase_former_cluster(*shard);
        if (recovery.until) restored.disabled_subscriptions = disable_subscriptions(*shard, catalog);
        shard->checkpoint();
    });
    return restored;
}

backup_facts encrypt_directory(std::string const& source, std::filesystem::path const& directory, key_source const& key,
                               step_progress const& progress) {
    env::native environment;
    if (encryption::is_encrypted(source))
        throw error(errc::object_not_in_prerequisite_state, "directory \"" + source + "\" is already encrypted");
    require_database(environment, source);
    if (cluster::is_node(environment, source)) {
        throw error(errc::feature_not_supported, "--encrypt does not convert the directory of a node")
            .with_hint(
                "Start the node with an empty directory and a key. It copies the database from the other nodes.");
    }
    std::string const target = require_empty_target(directory);
    if (env::real_path(target).starts_with(env::join(env::real_path(source), "")))
        throw error(errc::invalid_parameter_value, "the encrypted directory cannot be inside the plain one");
    auto const shard = open_at_rest(environment, source);
    storage::database_snapshot const snapshot = backup_snapshot(*shard);
    backup_content content = snapshot_content(snapshot);
    content.facts = storage::facts_of_snapshot(snapshot, progress_of_step(progress, "reading"));
    build_directory(target, content, &key, progress, [&](building_site const& site) {
        storage::begin_log(environment, site.in("log"), content.facts.lsn);
        storage::reseal_line_files(env::join(source, "audit"), site.in("audit"));
        for (std::string const& name : environment.list(source)) {
            constexpr std::string_view suffixes[] = {".conf", ".crl", ".crt",
                                                     ".key",  ".pem", "tsearch_data"};  // Other files may hold data.
            if (std::ranges::none_of(suffixes, [&](auto suffix) { return name.ends_with(suffix); })) continue;
            std::filesystem::copy(
                env::join(source, name), site.in(name),
                std::filesystem::copy_options::recursive | std::filesystem::copy_options::copy_symlinks);
            if (name.ends_with(".conf") && !std::filesystem::is_symlink(site.in(name)))
                environment.open(site.in(name), env::open_mode::write).sync();
        }
        environment.sync_directory(site.path());
    });
    return {content.facts.lsn, content.facts.entries, shard->store_statistics().file_bytes};
}

namespace {

/// Counts problems on their way to the report.
struct problem_counter {
    check_report const& report;
    storage::damage_log* alerts = nullptr;
    std::uint64_t count = 0;

    void tell(std::string const& object, std::string const& problem) {
        if (alerts != nullptr) alerts->add({object, 0, problem});
        pass_on(object, problem);
    }
    void pass_on(std::string const& object, std::string const& problem) {
        ++count;
        if (report.on_problem) report.on_problem(object, problem);
    }
    storage::verification of_files(std::string_view name) {
        storage::verification to;
        to.on_finding = [this](storage::finding const& f) {
            if (alerts != nullptr) alerts->add(f);
            pass_on(f.file + " at offset " + std::to_string(f.offset), f.what);
        };
        to.on_progress = progress_of_step(report.progress, name);
        return to;
    }
};

void check_keys_and_audit_log(std::string const& directory, problem_counter& to) {
    env::native environment;
    for (std::string_view const name : {env::key_file_name, env::key_copy_name}) {
        std::string const path = env::join(directory, name);
        if (environment.exists(path) && !crypto::is_intact_envelope(storage::detail::read_whole(environment, path)))
            to.tell(path, "the key file is damaged; the next start writes it again from the other copy");
    }
    monitor::verify_audit_log(directory, to.of_files("audit log"));
}

/// Checks the stores and logs of a stopped node's other Raft groups. cluster/groups/replica_host.hpp has their places.
void check_group_files(env::native& environment, std::string const& directory, problem_counter& to) {
    cluster::node_file const node = cluster::load_node_file(environment, directory).value();
    for (auto const& [group, id] : node.replicas) {
        std::string const replica =
            env::join(directory, "groups/" + std::to_string(group) + '/' + std::to_string(id >> 32));
        std::string const log = cluster::log_of_node(replica), store = env::join(replica, "store");
        if (!environment.exists(log) || !environment.exists(store)) {
            to.tell(replica, "the files of Raft group " + std::to_string(group) + " are missing");
            continue;
        }
        try {
            storage::verify_log(environment, log, to.of_files("log"));
            storage::database_store(environment, store, streaming_options()).verify(to.of_files("files"));
        } catch (error const& failure) {
            if (failure.code != errc::data_corrupted) throw;
            to.tell(replica, failure.message);
        }
    }
}

/// Stores are checked as of their last checkpoint, which may predate a repair. So their findings need a second look.
void check_open_files(mvcc::local_shard const& shard, problem_counter& to) {
    storage::verification const result = to.of_files("files");
    std::vector<storage::finding> findings;
    auto const verify = [&] {
        storage::verification const collect{[&](storage::finding const& one) { findings.push_back(one); },
                                            result.on_progress};
        shard.verify(collect);
        for (auto const& store : mvcc::other_stores(shard)) store->verify(collect);
    };
    verify();
    auto const is_in_store = [](storage::finding const& one) { return one.file.find("/store/") != std::string::npos; };
    if (std::ranges::all_of(findings, is_in_store) && !(findings.empty() && shard.damage().findings().empty())) {
        try {
            mvcc::checkpoint_all(const_cast<mvcc::local_shard&>(shard));
        } catch (error const& failure) {
            if (to.report.on_remark) to.report.on_remark("database", "a checkpoint has failed: " + failure.message);
        }
        if (!std::exchange(findings, {}).empty()) verify();
    }
    std::ranges::for_each(findings, result.on_finding);
}

void check_content(mvcc::local_shard const& shard, exec::stored_catalog const& catalog, problem_counter& to) {
    exec::sql_view view;
    exec::stored_catalog::shared as_of_view;
    mvcc::take_consistent_snapshot([&] {
        as_of_view = catalog.pair_with_snapshot(nullptr, [&] { view = shard.view(); });
        return view.base();
    });
    exec::consistency_report report;
    report.on_finding = [&](std::string const& object, std::string const& problem) { to.tell(object, problem); };
    if (to.report.progress) report.on_progress = to.report.progress;
    report.on_remark = to.report.on_remark;
    report.routines = to.report.routines;
    // A transaction that only reads changes nothing of the database.
    auto transaction = const_cast<mvcc::local_shard&>(shard).begin({.read_only = true});
    rule_check by_sql(transaction, view, *as_of_view);
    report.rules = [&](schema::table_descriptor const& table, std::function<void(std::string)> const& found) {
        std::uint64_t const total =
            to.report.progress ? view.estimate(storage::object_prefix(table.id), storage::object_end(table.id)) : 0;
        auto const tell_progress = [&](std::uint64_t rows) {
            if (to.report.progress) to.report.progress("constraints of " + table.name, rows, std::max(rows, total));
        };
        by_sql.run(table, tell_progress, found);
    };
    exec::consistency_check<exec::sql_view>(view, *as_of_view, report).run();
}

}  // namespace

std::uint64_t check_database(mvcc::local_shard const& shard, exec::stored_catalog const& catalog,
                             check_report const& report) {
    problem_counter to{report, &shard.damage()};
    check_open_files(shard, to);
    check_keys_and_audit_log(shard.directory(), to);
    check_content(shard, catalog, to);
    if (to.count == 0) shard.damage().clear();
    return to.count;
}

std::uint64_t check_directory(std::filesystem::path const& directory, check_report const& report) {
    env::native environment;
    std::string const path = directory.string();
    require_database(environment, path);
    problem_counter to{report};
    {
        auto const alone = environment.lock(env::join(path, "lock"));
        cluster::finish_first_node(path);
        check_keys_and_audit_log(path, to);
        bool const node = cluster::is_node(environment, path);
        std::string const log = node ? cluster::log_of_node(path) : env::join(path, "log");
        std::uint64_t const before = to.count;
        if (environment.exists(log)) storage::verify_log(environment, log, to.of_files("log"));
        try {
            // Where its bytes are damaged, opening it says no more.
            if (node && to.count == before) cluster::verify_entries(environment, path, to.of_files("entries"));
        } catch (error const& e) {
            if (e.code != errc::data_corrupted) throw;
            to.tell(log, e.message + ": " + e.detail);
        }
    }
    bool files_checked = false;
    try {
        auto const shard = open_at_rest(environment, path);
        shard->store().verify(to.of_files("files"));
        // Opening has worked around these.
        if (to.count == 0) std::ranges::for_each(shard->damage().findings(), to.of_files("files").on_finding);
        files_checked = true;
        exec::stored_catalog const catalog([&] { return shard->begin(); });
        auto const snapshot = shard->newest();
        cluster::placed_rows const* const rows = cluster::placed_rows_of(snapshot);
        bool const has_groups = has_raft_groups(environment, path);
        if (has_groups) check_group_files(environment, path, to);
        if (!has_groups && (rows == nullptr || rows->has_all_here())) check_content(*shard, catalog, to);
        else if (report.on_remark)
            report.on_remark(path, "some rows are on other nodes, so tables and indexes were not compared");
    } catch (error const& e) {
        if (e.code != errc::data_corrupted) throw;
        to.tell(path, "the database cannot be opened, so that tables and indexes were not compared: " + e.message);
        if (files_checked) return to.count;
        auto const alone = environment.lock(env::join(path, "lock"));
        try {
            storage::database_store(environment, env::join(path, "store"), {}).verify(to.of_files("files"));
        } catch (error const& of_store) {
            if (of_store.code != errc::data_corrupted) throw;
            if (of_store.message != e.message) to.tell(env::join(path, "store"), of_store.message);
        }
    }
    return to.count;
}

}  // namespace phantomdb::sql
