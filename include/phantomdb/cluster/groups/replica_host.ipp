#pragma once

#include <phantomdb/cluster/groups/replica_host.hpp>

#include <phantomdb/cluster/groups/hosted_replica.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/store_shares.hpp>
#include <phantomdb/env/repeating_task.hpp>

#include <algorithm>
#include <cmath>
#include <condition_variable>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <utility>

namespace phantomdb::cluster {

class replica_host::state {
public:
    state(replica& root, mvcc::local_shard& root_store, group_node& node, replica_host_settings settings)
        : root_(root),
          root_store_(root_store),
          node_(node),
          folder_(std::filesystem::path(root.options().directory) / "groups"),
          read_timeout_(std::make_shared<std::atomic<std::chrono::milliseconds>>(settings.read_timeout)),
          roster_(root.groups().roster().recorded_replicas()),
          settings_(std::move(settings)),
          unopened_(roster_) {
        node.on_map_change([signal = signal_] { signal->raise(&requests::has_new_map); });
        thread_ = std::thread([this] { run(); });
    }

    void stop() {
        signal_->raise(&requests::is_stopping);
        std::call_once(stopped_, [this] {
            thread_.join();
            leases_.stop();
        });
    }

    void configure(replica_host_settings settings) {
        {
            std::lock_guard const hold(mutex_);
            read_timeout_->store(settings.read_timeout);
            settings_ = std::move(settings);
        }
        signal_->raise(&requests::has_new_settings);
    }

    std::vector<replica_report> statuses() const {
        std::lock_guard const hold(mutex_);
        std::vector<replica_report> reports;
        for (auto const& [group, local] : replicas_) {
            replica_report& report = reports.emplace_back();
            report.group = group;
            report.id = local.id;
            report.is_lost = local.running == nullptr;
            report.log.last = local.fenced_log_end.value_or(raft::entry_id());
            if (report.is_lost) continue;
            local.running->role().describe(report);
            mvcc::shard_statistics const counted = local.running->shard()->statistics();
            report.store_bytes = used_bytes(counted.store);
            report.commits = counted.commits;
        }
        for (auto const& [group, id] : unopened_) {
            replica_report& report = reports.emplace_back();
            report.group = group;
            report.id = id;
        }
        return reports;
    }

private:
    using clock = std::chrono::steady_clock;
    using milliseconds = std::chrono::milliseconds;
    static constexpr milliseconds retry_pause{200}, upkeep_interval{2000}, lease_interval{1000};

    struct requests {
        bool has_new_map = false, has_new_settings = false, needs_read = false, is_stopping = false;
    };
    /// Wakes the thread. Listeners share it, because they may outlive the host.
    class request_signal {
    public:
        void raise(bool requests::* request) {
            std::lock_guard const hold(mutex_);
            raised_.*request = true;
            has_any_ = true;
            changed_.notify_one();
        }
        requests await(std::optional<milliseconds> limit) {
            std::unique_lock hold(mutex_);
            if (limit) changed_.wait_for(hold, *limit, [&] { return has_any_; });
            else changed_.wait(hold, [&] { return has_any_; });
            has_any_ = false;
            return std::exchange(raised_, {});
        }

    private:
        std::mutex mutex_;
        std::condition_variable changed_;
        requests raised_;
        bool has_any_ = true;  // The first round needs no request.
    };
    struct local_replica {
        node_id id = raft::nobody;
        std::unique_ptr<hosted_replica> running;  // It is null if the replica is lost.
        std::optional<raft::entry_id> fenced_log_end{};
    };

    static std::uint64_t used_bytes(storage::store_statistics const& store) {
        return store.file_bytes - std::min(store.file_bytes, store.free_bytes);
    }
    std::filesystem::path directory_of(group_id group, node_id id) const {
        return folder_ / std::to_string(group) / std::to_string(id >> 32);
    }
    /// Returns the Raft ID that the map gives this node in each group. Of two in one group, the later one counts.
    std::map<group_id, node_id> listed_in(group_map const& map) const {
        std::map<group_id, node_id> listed;
        for (auto const& [group, record] : map.groups()) {
            for (auto const& [id, node] : record.replicas) {
                // An earlier incarnation of this node may have opened the replica.
                auto const recorded = roster_.find(group);
                if (node == root_.id() || (recorded != roster_.end() && recorded->second == id)) listed[group] = id;
            }
        }
        return listed;
    }

    void run() {
        for (std::optional<milliseconds> pause;;) {
            requests const asked = signal_->await(pause);
            if (asked.is_stopping) break;
            are_settings_new_ = are_settings_new_ || asked.has_new_settings;
            bool is_done = false;
            try {
                is_done = follow_map(asked.needs_read);
            } catch (std::exception const& failure) {
                report_once(root_group, std::string("cannot follow the map of Raft groups: ") + failure.what());
            }
            if (!is_done) pause = retry_pause;
            else pause = replicas_.empty() ? std::nullopt : std::optional(upkeep_interval);
        }
        while (!replicas_.empty()) close(replicas_.begin()->first);
        closed_.clear();  // The next start deletes the directories that are left over.
    }

    /// Returns false if something has to be tried again soon.
    bool follow_map(bool needs_read) {
        std::shared_ptr<group_map const> map = node_.map();
        if (!has_groups_) {
            if (map->groups().empty() && roster_.empty() && !std::filesystem::exists(folder_)) return true;
            record(roster_);
            has_groups_ = true;
            leases_.start({}, [this] { return renew_leases(); });
        }
        if (!current_at_) open_listed(*map);  // Replicas of the roster need not wait for the root.
        if (needs_read || !current_at_) read_root();
        if (!current_at_) return false;
        map = node_.map();
        follow_rebuilds();
        close_unlisted(*map);
        bool const is_done = open_listed(*map);
        for (auto const& [group, local] : replicas_) {
            if (local.running == nullptr || !map->groups().contains(group)) continue;
            local.running->role().follow(map->groups().at(group), *current_at_);
            if (map->groups().at(group).retired.contains(local.id)) node_.replica(group)->history().retire();
        }
        divide_memory();
        return delete_unused_directories(*map) && is_done;
    }

    void read_root() {
        auto const asked_at = clock::now();
        try {
            root_.wait_for_reads(root_.options().election_ticks * root_.options().tick);
        } catch (error const&) {
            return;  // The root group has no leader. The caller that needs the read asks again.
        }
        current_at_ = asked_at;
    }

    void record(std::map<group_id, node_id> roster) {
        root_.groups().roster().record_groups(roster);
        roster_ = std::move(roster);
    }

    // ---- fencing ----

    bool is_fenced(group_id group, node_id id) const {
        auto const rebuild = find_rebuild(root_store_.stored(), group);
        return rebuild && rebuild->fences(id);
    }

    /// Runs on a thread of its own, because opening a store can take longer than a lease. Returns the next pause.
    milliseconds renew_leases() {
        auto const lease = replica_fence::lease_length(root_.options().election_ticks * root_.options().tick);
        auto const asked_at = clock::now();
        try {
            root_.wait_for_reads(std::chrono::duration_cast<milliseconds>(lease / 2));
            storage::database_snapshot const root = root_store_.stored();
            std::lock_guard const hold(mutex_);
            for (auto const& [group, local] : replicas_) {
                auto const rebuild = find_rebuild(root, group);
                if (local.running != nullptr && !(rebuild && rebuild->fences(local.id)))
                    local.running->follow_rebuild(rebuild, asked_at);
            }
            return lease_interval;
        } catch (std::exception const&) {
            return retry_pause;  // The root group has no leader.
        }
    }

    /// A later rebuild may choose a fenced replica as its survivor. `open_listed` then opens that replica again.
    void follow_rebuilds() {
        for (auto next = replicas_.begin(); next != replicas_.end();) {
            auto const& [group, local] = *next++;
            auto const rebuild = find_rebuild(root_store_.stored(), group);
            bool const must_be_fenced = rebuild && rebuild->fences(local.id);
            if (local.running == nullptr) {
                if (local.fenced_log_end && !must_be_fenced) close(group);
            } else if (must_be_fenced) {
                fence(group);
            }
        }
    }

    void fence(group_id group) {
        replica_report report;
        report.id = replicas_.at(group).id;
        replicas_.at(group).running->role().describe(report);
        close(group);
        std::lock_guard const hold(mutex_);
        replicas_.emplace(group, local_replica{report.id, nullptr, report.log.last});
        unopened_.erase(group);
    }

    raft::entry_id read_log_end(group_id group, node_id id) const {
        std::filesystem::path const directory = directory_of(group, id) / "raft";
        if (!std::filesystem::exists(directory)) return {};
        replica_log const log(root_store_.environment(), directory.string(), root_.options().log, 1 << 20);
        return {log.term(log.last_index()).value_or(0), log.last_index()};
    }

    void set_aside(group_id group, node_id id) {
        if (!std::filesystem::exists(directory_of(group, id))) return;
        auto const target =
            folder_.parent_path() / ("fenced-" + std::to_string(group) + '-' + std::to_string(id >> 32));
        std::filesystem::rename(directory_of(group, id), target);
        root_store_.environment().sync_directory(folder_.parent_path().string());
        report_once(group, "the group was rebuilt without this replica, whose files are now in " + target.string());
    }

    // ---- opening ----

    /// Returns whether no replica failed to open for a reason that may pass.
    bool open_listed(group_map const& map) {
        bool are_all_open = true;
        auto const listed = listed_in(map);
        std::map<group_id, node_id> unopened = roster_;
        for (auto const& [group, id] : listed) {
            auto const recorded = roster_.find(group);
            bool const has_run = recorded != roster_.end() && recorded->second == id;
            bool const is_new = recorded == roster_.end() && current_at_;
            if (replicas_.contains(group) || (!has_run && !is_new)) continue;
            // Other replicas cannot reach it until the map has this incarnation. A sole replica must not wait for that,
            // because the map may be locked by a commit that needs its vote.
            auto const& members = map.groups().at(group).replicas;
            if (members.at(id) != root_.id() && members.size() > map.groups().at(group).retired.size() + 1) continue;
            local_replica local{id, nullptr};
            try {
                if (was_removed(root_store_.stored(), group))
                    throw error(errc::data_corrupted, "its group was given up");
                auto const rebuild = find_rebuild(root_store_.stored(), group);
                if (rebuild && rebuild->fences(id)) local.fenced_log_end = read_log_end(group, id);
                else local.running = open({group, id, has_run}, map.groups().at(group), rebuild, listed.size());
                last_trouble_.erase(group);
            } catch (error const& failure) {
                std::string const why = failure.message + (failure.detail.empty() ? "" : ": " + failure.detail);
                if (failure.code != errc::data_corrupted) {
                    report_once(group, "cannot open the replica: " + why);
                    are_all_open = false;
                    continue;
                }
                report_once(group, "the replica is lost, and waits to be replaced: " + why);
            }
            std::lock_guard const hold(mutex_);
            replicas_.emplace(group, std::move(local));
            unopened_.erase(group);
            are_settings_new_ = true;
        }
        std::erase_if(unopened, [&](auto const& entry) { return replicas_.contains(entry.first); });
        std::lock_guard const hold(mutex_);
        unopened_ = std::move(unopened);
        return are_all_open;
    }

    std::unique_ptr<hosted_replica> open(group_role::identity self, group_record const& record_of_group,
                                         std::optional<rebuild_record> const& rebuild, std::size_t local_groups) {
        std::filesystem::path const directory = directory_of(self.group, self.id);
        if (self.has_run && !std::filesystem::exists(directory / "raft"))
            throw error(errc::data_corrupted, "directory \"" + (directory / "raft").string() + "\" is missing");
        env::create_own_directory(root_store_.environment(), folder_.string());
        env::create_own_directory(root_store_.environment(), directory.parent_path().string());

        replica_options options = root_.options();
        options.directory = directory.string();
        options.begins_anew.clear();
        options.time = root_.times()->time();
        options.buffer_bytes =
            std::max<std::uint64_t>(options.buffer_bytes / std::max<std::size_t>(local_groups, 4), 1 << 20);
        auto role = std::make_unique<group_role>(root_.groups(), self, record_of_group,
                                                 [signal = signal_] { signal->raise(&requests::needs_read); });
        role->follow_rebuild(rebuild, current_at_.value_or(clock::time_point::min()));
        auto opened = std::make_unique<hosted_replica>(node_, options, std::move(role), shard_options_of(self.group));
        auto roster = roster_;
        roster[self.group] = self.id;
        record(std::move(roster));
        if (auto const attach = settings().attach_archive)
            opened->keep_for_archive(attach(self.group, *opened->shard()));
        opened->start(read_timeout_, rebuild.has_value());
        return opened;
    }

    /// Failures of the store's background work go to the server's log under the group's number, once a minute at most.
    mvcc::shard_options shard_options_of(group_id group) const {
        mvcc::shard_options how = settings().shard;
        how.on_background_event =
            [group, node = number_of(root_.id()), next = std::move(how.on_background_event),
             write = root_.options().on_event,
             quiet_until = std::make_shared<std::atomic<clock::time_point>>()](mvcc::background_event const& event) {
                if (next) next(event);
                if (!event.failure || !write || clock::now() < quiet_until->load()) return;
                quiet_until->store(clock::now() + std::chrono::minutes(1));
                write({replica_event::kind::trouble, 0, node,
                       std::string(name_of(event.task)) + " failed: " + event.failure->message, group});
            };
        return how;
    }

    // ---- closing ----

    void close_unlisted(group_map const& map) {
        auto const listed = listed_in(map);
        auto const is_unlisted = [&](group_id group, node_id id) {
            auto const entry = listed.find(group);
            return entry == listed.end() || entry->second != id;
        };
        for (auto next = replicas_.begin(); next != replicas_.end();) {
            auto const& [group, local] = *next++;
            if (is_unlisted(group, local.id) && (local.running == nullptr || !local.running->has_unarchived_entries()))
                close(group);
        }
        auto roster = roster_;
        auto const is_closed = [&](auto const& entry) {
            return is_unlisted(entry.first, entry.second) && !replicas_.contains(entry.first);
        };
        for (auto const& entry : roster) {
            if (is_closed(entry) && is_fenced(entry.first, entry.second)) set_aside(entry.first, entry.second);
        }
        if (std::erase_if(roster, is_closed) > 0) record(std::move(roster));
    }

    void close(group_id group) {
        std::unique_lock hold(mutex_);
        auto const entry = replicas_.extract(group);
        unopened_[group] = entry.mapped().id;  // A rebuild must not take the replica for missing meanwhile.
        hold.unlock();
        local_replica const& local = entry.mapped();
        if (local.running != nullptr) closed_[directory_of(group, local.id)] = local.running->shard();
        are_settings_new_ = may_have_unused_directories_ = true;
    }

    /// Returns false if a snapshot still reads one of them.
    bool delete_unused_directories(group_map const& map) {
        if (!may_have_unused_directories_ || !std::filesystem::exists(folder_)) return true;
        std::erase_if(closed_, [](auto const& entry) { return entry.second.use_count() == 1; });
        std::set<std::filesystem::path> used;
        for (auto const& [group, id] : listed_in(map)) used.insert(directory_of(group, id));
        for (auto const& [group, local] : replicas_) used.insert(directory_of(group, local.id));
        for (auto const& [directory, shard] : closed_) used.insert(directory);
        for (std::filesystem::path const& group : numbered_directories(folder_)) {
            for (std::filesystem::path const& directory : numbered_directories(group)) {
                if (!used.contains(directory)) std::filesystem::remove_all(directory);
            }
            if (std::filesystem::is_empty(group)) std::filesystem::remove(group);
        }
        may_have_unused_directories_ = !closed_.empty();
        return closed_.empty();
    }
    static std::vector<std::filesystem::path> numbered_directories(std::filesystem::path const& folder) {
        std::vector<std::filesystem::path> directories;
        for (auto const& entry : std::filesystem::directory_iterator(folder)) {
            bool const is_number =
                entry.path().filename().string().find_first_not_of("0123456789") == std::string::npos;
            if (is_number && entry.is_directory()) directories.push_back(entry.path());
        }
        return directories;
    }

    // ---- memory ----

    void divide_memory() {
        std::vector<mvcc::local_shard*> stores{&root_store_};
        for (auto const& [group, local] : replicas_) {
            if (local.running != nullptr) stores.push_back(local.running->shard().get());
        }
        std::vector<std::uint64_t> sizes;
        sizes.reserve(stores.size());
        for (mvcc::local_shard const* store : stores) sizes.push_back(used_bytes(store->store_statistics()));
        std::vector<double> shares = store_shares(sizes);
        auto const is_close = [](double a, double b) { return std::abs(a - b) < a / 8; };
        if (!are_settings_new_ && std::ranges::equal(shares, shares_, is_close)) return;
        replica_host_settings const now = settings();
        for (std::size_t i = 0; i < stores.size(); ++i) {
            stores[i]->tune(share_of(now.tuning, shares[i]));
            if (i > 0 && now.configure_store) now.configure_store(*stores[i]);
        }
        shares_ = std::move(shares);
        are_settings_new_ = false;
    }

    replica_host_settings settings() const {
        std::lock_guard const hold(mutex_);
        return settings_;
    }

    void report_once(group_id group, std::string const& text) {
        if (std::exchange(last_trouble_[group], text) == text || !root_.options().on_event) return;
        root_.options().on_event({replica_event::kind::trouble, 0, number_of(root_.id()), text, group});
    }

    replica& root_;
    mvcc::local_shard& root_store_;
    group_node& node_;
    std::filesystem::path const folder_;
    hosted_replica::shared_timeout const read_timeout_;
    std::shared_ptr<request_signal> const signal_ = std::make_shared<request_signal>();

    // Only the thread uses these.
    std::map<group_id, node_id> roster_;
    std::optional<clock::time_point> current_at_;  // The map has all that was acknowledged before.
    std::map<std::filesystem::path, std::shared_ptr<mvcc::local_shard>> closed_;
    std::map<group_id, std::string> last_trouble_;
    std::vector<double> shares_;
    bool has_groups_ = false, are_settings_new_ = false, may_have_unused_directories_ = true;

    mutable std::mutex mutex_;  // It guards these three. Only the thread changes the last two.
    replica_host_settings settings_;
    std::map<group_id, local_replica> replicas_;
    std::map<group_id, node_id> unopened_;  // These are in the roster, but are not open yet.

    env::repeating_task leases_;
    std::once_flag stopped_;
    std::thread thread_;
};

replica_host::replica_host(replica& root, mvcc::local_shard& root_store, group_node& node,
                           replica_host_settings settings)
    : state_(std::make_unique<state>(root, root_store, node, std::move(settings))) {}
replica_host::~replica_host() { stop(); }

void replica_host::stop() { state_->stop(); }
void replica_host::configure(replica_host_settings settings) { state_->configure(std::move(settings)); }
std::vector<replica_report> replica_host::statuses() const { return state_->statuses(); }

}  // namespace phantomdb::cluster
