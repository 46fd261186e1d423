/// @file Defines `replicated_instance`: an open data directory as the state machine of a replica. Private to the library.
///
/// What other nodes have done comes in here: it is put into the shard, and what sessions keep in memory of the store follows
/// (the catalog at once; counters of sequences and of rows when this node begins to lead, before it takes a write). Calls between nodes
/// pass through here, too.
#pragma once

#include <phantomdb/cluster/call_host.hpp>
#include <phantomdb/cluster/groups/pieces.hpp>
#include <phantomdb/cluster/groups/replica_host.hpp>
#include <phantomdb/cluster/groups/saga_groups.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/archive/groups/archiver.hpp>
#include <phantomdb/instance/archive/groups/group_archive.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/prepared_transactions.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/leader_duties.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/shards/balancer.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>
#include <phantomdb/sql/shards/group_requests.hpp>
#include <phantomdb/sql/shards/node_questions.hpp>
#include <phantomdb/sql/spread/holder.hpp>
#include <phantomdb/table/sequence_blocks.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// Returns null unless the node archives. It is defined in instance.ipp.
std::unique_ptr<log_archive::group_archive> node_archive_of(instance::shared_state const& shared);

/// Returns what the configuration says about the stores of the other Raft groups. It is defined in instance.ipp.
cluster::replica_host_settings replica_host_settings_of(instance::shared_state const& shared);

class replicated_instance final : public cluster::state_machine {
public:
    /// Of `shared`, only the shard and the replica need be there before `keep`.
    explicit replicated_instance(instance::shared_state& shared)
        : shared_(shared),
          shard_(*shared.shard),
          replica_(*shared.replica),
          duties_(shared),
          calls_(replica_, shard_, duties_, [this](auto const&... asked) { return answer_question(asked...); }) {
        shard_.reach_leader_by([this] {
            auto link = calls_.link();
            if (groups().is_active()) link->node_attachment = &sequence_blocks_;
            return link;
        });
        archiver_ = log_archive::group_archiver::open(node_archive_of(shared), replica_,
                                                      replica_host_settings_of(shared).shard.on_background_event);
        groups().serve(cluster::group_request_kind::login,
                       [&shared](auto&, std::string_view body, auto) { return shared.tickets->issue(body); });
        if (archiver_) archive_floor_ = archiver_->attach(cluster::root_group, shard_);
        cluster::serve_pieces(groups(), [this](auto const&... asked) { return answer_piece(asked...); });
    }
    replicated_instance(replicated_instance const&) = delete;
    replicated_instance& operator=(replicated_instance const&) = delete;
    ~replicated_instance() override { stop(); }  // also where opening fails half-way

    cluster::shard_node<mvcc::local_shard>& shards() { return calls_.shards(); }
    cluster::legacy_node<storage::database_store>& legacy_shards() { return shards().legacy(); }
    cluster::group_node& groups() { return calls_.groups(); }
    std::mutex rebuild_mutex;  ///< The session that rebuilds Raft groups holds this.
    node_questions& questions() { return questions_; }
    group_requests& placement_demands() { return group_requests_; }
    /// Returns null unless this node archives its logs.
    log_archive::group_archiver const* archiver() const { return archiver_.get(); }
    /// Returns the state of this node's replicas of the groups other than the root.
    std::vector<cluster::replica_report> group_statuses() const {
        std::lock_guard const hold(host_mutex_);
        return host_ ? host_->statuses() : std::vector<cluster::replica_report>();
    }
    /// Passes a new configuration on to the other groups.
    void configure_groups() {
        std::lock_guard const hold(host_mutex_);
        if (host_) host_->configure(host_settings());
    }
    /// From now on transactions of other nodes are served, the other groups run, and shards are balanced.
    void take_calls() {
        calls_.serve();
        {
            std::lock_guard const hold(host_mutex_);
            host_.emplace(replica_, shard_, groups(), host_settings());
        }
        if (archiver_) archiver_->start(groups());
        balancer_.emplace(shared_);
    }
    /// Nothing uses the shard from here once this returns.
    void stop() {
        if (archiver_) archiver_->stop();
        replica_.stop();
        if (host_) host_->stop();
        calls_.stop();
        balancer_.reset();
    }

    /// From now on the catalog and the counters of `parts` follow; they catch up first.
    void keep(data_directory::engine& parts) {
        kept_ = &parts;
        groups().sagas().on_change([board = parts.saga_board] { board->wake(); });
        parts.catalog->share_with_other_nodes();
        if (groups().is_active()) parts.sequences->inherit_leases();  // This node may lead already.
        {
            std::lock_guard const hold(unfollowed_);
            ready_.store(true, std::memory_order_release);
        }
        parts.catalog->follow([] {});
        heed_prepared_transactions(parts);
    }
    /// For `shard_options::around_foreign`.
    void around_foreign(std::function<bool(std::string_view)> const& changes, std::function<void()> const& apply) {
        if (!ready_.load(std::memory_order_acquire)) {
            std::lock_guard const hold(unfollowed_);
            if (!ready_.load(std::memory_order_acquire)) return apply();
        }
        if (!changes(exec::stored_catalog::change_key())) return apply();
        kept_->catalog->follow(apply);
    }

    void apply(std::span<storage::logged_batch const> batches) override {
        shard_.apply_log(batches);
        groups().root().applied(batches);
        if (ready_.load(std::memory_order_acquire)) shared_.notifications->deliver(batches);
    }
    void begin_epoch() override {
        shard_.begin_epoch();
        groups().root().begin_epoch();
        if (!ready_.load(std::memory_order_acquire)) return;
        kept_->numbers.catch_up();
        kept_->sequences->forget_all();
        if (groups().is_active()) kept_->sequences->inherit_leases();
        heed_prepared_transactions(*kept_);
        kept_->saga_board->wake();
    }
    void install(std::string const& file, storage::lsn_type lsn) override {
        shard_.install_image(file, lsn);
        groups().root().installed();
        if (ready_.load(std::memory_order_acquire)) shared_.notifications->end_listeners();
        shard_.checkpoint();
    }
    raft::log_index write_image(std::string const& file, raft::log_index applied) override {
        using enum cluster::image_release;
        auto const draft = legacy_shards().draft_image(applied);
        cluster::image_release verdict;
        while ((verdict = legacy_shards().judge(draft)) == awaited)
            std::this_thread::sleep_for(std::chrono::milliseconds(20));
        if (verdict == refused) {
            std::string const late = std::to_string(cluster::number_of(legacy_shards().holding_up(draft)));
            throw error(
                errc::object_not_in_prerequisite_state,
                "node " + late +
                    " has shards, and is behind or silent; if it does not come back, call phantom.remove_node(" + late +
                    ")");
        }
        storage::write_image(shard_.environment(), file, draft.content);
        return draft.index;
    }
    cluster::placement_goals goals() override { return read_goals(shard_.view()); }

    void follow(cluster::node_id leader, raft::term_number term) override {
        calls_.own_calls().follow(leader, term);
        groups().root().follow(leader == replica_.id(), term);
        groups().follow(cluster::root_group, leader, term);
        if (std::exchange(leads_, leader == replica_.id())) shard_.locks().break_waits();
    }
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) override {
        calls_.own_calls().advanced(batches, last, skips);
        shards().advanced(last.index);
    }
    bool hold_writers(bool holds) override {
        shard_.set_handing_over(holds);
        return !shard_.has_admitted_writers() && !calls_.has_remote_transactions();
    }
    void hear_call(cluster::node_id from, std::string_view bytes) override { calls_.hear(from, bytes); }

    bool has_shards() const override { return !calls_.shards().legacy().map()->empty(); }
    bool would_replace_last_copy(cluster::node_id joiner) const override {
        auto const is_earlier = [&](cluster::node_id member) {
            return member != joiner && cluster::number_of(member) == cluster::number_of(joiner);
        };
        // The record has the voters that a group should have. Only a leader on another node shows that it can do without
        // this one, and not even that while a single replica moves, because the old and the new one may both vote.
        auto const is_replaced = [&](auto const& entry) {
            auto const& [group, record] = entry;
            bool const is_led = calls_.groups().has_leader(group) && !is_earlier(calls_.groups().leader_of(group));
            auto const is_its_member = [&](auto const& replica) {
                return is_earlier(replica.second) && !entry.second.retired.contains(replica.first);
            };
            return record.is_ready && std::ranges::any_of(record.replicas, is_its_member) &&
                   (record.voters.size() == 1 || !is_led);
        };
        if (calls_.groups().is_active() && std::ranges::any_of(calls_.groups().map()->groups(), is_replaced))
            return true;
        auto const map = calls_.shards().legacy().map();
        return std::ranges::any_of(map->shards(), [&](cluster::placed_shard const& shard) {
            return !shard.is_everywhere && shard.holders.size() == 1 && !shard.holders.contains(joiner) &&
                   cluster::number_of(*shard.holders.begin()) == cluster::number_of(joiner);
        });
    }
    raft::log_index log_floor() const override {
        return std::min(calls_.shards().legacy().log_floor(), archive_floor_ ? archive_floor_->load() : raft::no_limit);
    }
    void note_distances(std::map<cluster::node_id, unsigned> members) override {
        auto const nodes = members | std::views::keys;
        groups().set_members({nodes.begin(), nodes.end()});
        shards().set_members(std::move(members));
    }

private:
    cluster::replica_host_settings host_settings() const {
        cluster::replica_host_settings settings = replica_host_settings_of(shared_);
        if (archiver_) settings.attach_archive = std::bind_front(&log_archive::group_archiver::attach, archiver_.get());
        return settings;
    }

    /// See `cluster::shard_services`.
    std::string answer_question(std::string_view question, exec::sql_view const& view, mvcc::interrupt const& cancel) {
        if (!ready_.load(std::memory_order_acquire)) throw error(errc::admin_shutdown, "another node is starting");
        if (node_questions::recognizes(question)) return questions_.answer(question, cancel);
        if (group_requests::recognizes(question)) {
            // An empty report would say that this node has lost its replicas.
            if (std::lock_guard const hold(host_mutex_); !host_)
                throw error(errc::admin_shutdown, "another node is starting");
            return group_requests_.answer(question, group_statuses());
        }
        return answer_fragment(shard_, question, view, {}, cancel);
    }
    /// See `cluster::piece_service`.
    std::string answer_piece(std::string_view question, storage::database_snapshot const& rows,
                             cluster::key_filter const& owns, mvcc::interrupt const& cancel) {
        if (!ready_.load(std::memory_order_acquire)) throw cluster::not_served_here();
        return answer_fragment(shard_, question, exec::sql_view(rows, {}, nullptr), owns, cancel);
    }

    instance::shared_state& shared_;
    mvcc::local_shard& shard_;
    cluster::replica& replica_;
    leader_duties duties_;
    node_questions questions_;
    group_requests group_requests_;
    exec::sequence_blocks sequence_blocks_;
    cluster::call_host calls_;
    std::unique_ptr<log_archive::group_archiver> archiver_;
    std::shared_ptr<std::atomic<storage::lsn_type> const> archive_floor_;
    mutable std::mutex host_mutex_;  // A session may reload the configuration before `take_calls`.
    std::optional<cluster::replica_host> host_;
    std::optional<balancer> balancer_;
    data_directory::engine* kept_ = nullptr;
    std::atomic<bool> ready_{false};
    /// Held while commits are applied that the catalog does not follow yet, so that `keep` reads it after them.
    std::mutex unfollowed_;
    bool leads_ = false;  // as of the last `follow`
};

}  // namespace phantomdb::sql
