#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/cluster/shards/legacy/local_shards.hpp>
#include <phantomdb/cluster/switching_log.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/cluster_starter.hpp>
#include <phantomdb/sql/shards/founding.hpp>

#include <chrono>
#include <thread>

namespace phantomdb::sql {

namespace {

/// The only voter needs nothing but its own disk to be elected.
void await_first_epoch(storage::log_kind const& log) {
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (log.epoch() == 0 && std::chrono::steady_clock::now() < deadline)
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    if (log.epoch() != storage::log_kind::local_epoch)
        throw error(errc::io_error, "the new node did not become the leader");
}

}  // namespace

void cluster_starter::start(instance::shared_state& shared, std::string_view address) {
    std::lock_guard const alone(mutex_);
    mvcc::local_shard& shard = *shared.shard;
    if (!holds_single_server(shard.directory()))
        throw error(errc::object_not_in_prerequisite_state, "this server is already a node of a cluster");
    refuse_archiving_node(shard.directory());
    auto const no_moves = shard.try_pause_moves();  // What a move copies is in no log.
    if (!no_moves.owns_lock()) {
        throw error(errc::object_in_use, "cannot start a cluster while a table is moving to another storage engine")
            .with_hint("Try again once the move has ended.");
    }
    std::unique_lock const no_rotation(shared.engine.key_rotation, std::try_to_lock);  // It could miss the new log.
    if (!no_rotation) throw error(errc::object_in_use, "cannot start a cluster while the data keys are being rotated");
    instance_options options;
    options.replica = configure_(address);

    cancellable const uninterrupted(nullptr);
    env::memory_gauge::exemption const unbounded;
    erase_former_cluster(shard);
    commit_founding(shard, options.replica->cluster.node);
    shard.checkpoint();  // It leaves little for the one that commits have to wait for.
    switch_logs(shared, options);

    // A paused commit may hold the catalog's mutex, so this comes after the pause.
    shared.replicated->keep(shared.engine);
    shared.replicated->questions().set_handler(question_handler_);
    shared.replicated->take_calls();
    shared.replicated.publish();
    shared.replica.publish();
    adopt_cluster_defaults(shared.configuration, shard.view());
    shard.checkpoint();  // An earlier one may still be truncating the local log.
    cluster::finish_first_node(shard.directory());
}

void cluster_starter::switch_logs(instance::shared_state& shared, instance_options const& options) {
    mvcc::local_shard& shard = *shared.shard;
    if (log_ == nullptr) log_ = &shard.log().wrap<cluster::switching_log>();
    log_->pause();
    storage::lsn_type lsn = 0;
    std::unique_ptr<storage::log_kind> group_log;
    try {
        lsn = checkpoint_all(shared);
        group_log = open_replica(shared, options, lsn);
    } catch (...) {
        shared.replica.prepare(nullptr);
        try {
            cluster::erase_first_node(shard.directory());
        } catch (...) {
            log_->fail();  // The next start may find a node, which would not read the local log.
            throw;
        }
        log_->resume();
        throw;
    }
    try {
        using filter = cluster::local_shards<storage::database_store>;
        shard.continue_in_group(std::make_unique<filter>([&shared] { return shared.replica->id(); }));
        shared.replicated.prepare(std::make_unique<replicated_instance>(shared));
        shared.replica->start(*shared.replicated);
        await_first_epoch(*group_log);
    } catch (...) {
        shared.replica->stop();
        shared.replicated.prepare(nullptr);
        log_->fail();
        throw;
    }
    log_->switch_to(std::move(group_log), lsn);
    log_->resume();
}

/// Returns the LSN of the last commit, which the store now has on disk.
storage::lsn_type cluster_starter::checkpoint_all(instance::shared_state& shared) {
    storage::lsn_type const lsn = shared.shard->drain_commits();
    shared.shard->checkpoint();
    if (log_->checkpointed() == lsn) return lsn;
    throw error(errc::disk_full, "cannot start a cluster while the WAL is refusing commits")
        .with_hint("Free some disk space, and try again.");
}

std::unique_ptr<storage::log_kind> cluster_starter::open_replica(instance::shared_state& shared,
                                                                 instance_options const& options,
                                                                 storage::lsn_type lsn) {
    std::string const& directory = shared.shard->directory();
    shared.replica.prepare(shared.replica_of(directory, options));
    cluster::write_first_node(directory, options.replica->cluster, lsn);
    return shared.replica->open_log(lsn);
}

void cluster_starter::set_question_handler(instance::shared_state& shared, node_questions::handler handler) {
    std::lock_guard const alone(mutex_);
    if (shared.replicated) shared.replicated->questions().set_handler(std::move(handler));
    else question_handler_ = std::move(handler);
}

void start_cluster(session_core& session, std::string_view address) {
    session.require_superuser("start a cluster");
    if (session.shared.replica)
        throw error(errc::object_not_in_prerequisite_state, "this server is already a node of a cluster");
    if (!session.shared.starter) {
        throw error(errc::feature_not_supported,
                    "only phantomd can start a cluster while it runs, and not with --faults")
            .with_hint("Open the directory with a node id and peers.");
    }
    if (session.current.block == block_state::block)
        throw error(errc::active_sql_transaction, "phantom.start_cluster cannot run inside a transaction block");
    if (session.modes.read_only) throw session.refuse_writing("cannot start a cluster in a read-only transaction");
    session.shared.starter->start(session.shared, address);
}

}  // namespace phantomdb::sql
