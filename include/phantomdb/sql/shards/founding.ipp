#pragma once

#include <phantomdb/cluster/first_node.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>
#include <phantomdb/sql/shards/founding.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <utility>

namespace phantomdb::sql {

namespace {

void commit_cluster_records(mvcc::local_shard& shard, storage::write_batch batch) {
    if (!batch.empty()) shard.commit({std::move(batch), 0, nullptr, true, shard.epoch()});
}

}  // namespace

void erase_former_cluster(mvcc::local_shard& shard) {
    auto const view = shard.view();
    storage::write_batch batch;
    std::string const bound = cluster::group_key(cluster::group_key_kind::bound);
    for (schema::object_id const object : {schema::shard_map_id, schema::group_records_id}) {
        auto scan = view.scan(storage::object_prefix(object), storage::object_end(object));
        for (storage::slice record; scan.next(record);) {
            if (record.key != bound) batch.erase(record.key);
        }
    }
    for (mvcc::held_label const& label : mvcc::held_labels(view, true)) {
        if (!mvcc::is_group_commit(label.name)) continue;
        batch.erase(mvcc::held_label_key(label.name));
        batch.erase(mvcc::held_content_key(label.name));
    }
    if (cluster::placement_goals goals = read_goals(view); !goals.draining.empty()) {
        goals.draining.clear();
        batch.put(goals_key(), codec::pack(goals));
    }
    commit_cluster_records(shard, std::move(batch));
}

void commit_founding(mvcc::local_shard& shard, raft::node_id first_node) {
    storage::write_batch batch;
    batch.put(founding_key(), codec::pack(founding_record{first_node}));
    batch.put(groups_goal_key(), codec::pack(automatic_groups));
    commit_cluster_records(shard, std::move(batch));
}

void refuse_archiving_node(std::string const& directory) {
    if (log_archive::folder_of(directory).empty()) return;
    throw error(errc::feature_not_supported, "a cluster cannot continue the WAL archive of a single server")
        .with_hint("Start with --no-archive. Once the server is a node, start it with --archive and an empty folder.");
}

bool holds_single_server(std::string const& directory) {
    env::native environment;
    return environment.exists(env::join(directory, "log")) && !cluster::is_node(environment, directory);
}

void convert_to_first_node(std::string const& directory, cluster::cluster_options const& options) {
    cluster::require_first_node(options);
    refuse_archiving_node(directory);
    mvcc::shard_options how;
    how.background = false;
    auto const shard = mvcc::local_shard::open(directory, std::move(how));
    // LSN 1 stands for an empty database, so a directory that never got its catalog gets it now.
    exec::stored_catalog const catalog([&] { return shard->begin(); });
    erase_former_cluster(*shard);
    commit_founding(*shard, options.node);
    shard->checkpoint();
    cluster::write_first_node(directory, options, shard->store().applied());
    cluster::finish_first_node(directory);
}

}  // namespace phantomdb::sql
