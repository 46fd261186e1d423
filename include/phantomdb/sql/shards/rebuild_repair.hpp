/// @file Makes rebuilt Raft groups agree with the root group again. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/sql/shards/rebuild_plan.hpp>

#include <set>
#include <string>

namespace phantomdb::sql {

/// The commits that a survivor lacks may include DDL, moves and COMMIT PREPARED. One transaction, which may be repeated,
/// restores what these wrote about the group itself. It cannot restore their rows.
class rebuild_repair {
public:
    explicit rebuild_repair(instance::shared_state& shared)
        : shared_(shared), node_(shared.replicated->groups()), transaction_(node_, {}) {}

    /// Needs the leaders of all groups, and throws like a DDL statement.
    void commit(rebuild_plan const& plan) {
        transaction_.owner.lock(cluster::group_key(cluster::group_key_kind::schema_version));
        node_.root().catch_up();
        auto const map = node_.map();
        for (auto const& [group, step] : plan.steps) {
            drop_fenced_replicas(group, map->groups().at(group), step.record);
            restore_ownership(group, *map);
            release_finished_transactions(group);
            give_up_feeds(shared_, transaction_.owner, group);
        }
        transaction_.owner.erase(cluster::definition_notice(0));  // All groups get the same schema version.
        transaction_.owner.commit();
    }

private:
    void drop_fenced_replicas(cluster::group_id group, cluster::group_record record,
                              cluster::rebuild_record const& rebuild) {
        auto const is_fenced = [&](raft::node_id id) { return rebuild.fences(id); };
        std::erase_if(record.replicas, [&](auto const& replica) { return is_fenced(replica.first); });
        std::erase_if(record.voters, is_fenced);
        std::erase_if(record.retired, is_fenced);
        if (record.voters.empty()) record.voters = {rebuild.survivor};
        if (!record.voters.contains(record.leader)) record.leader = *record.voters.begin();
        transaction_.owner.put(cluster::group_record_key(group), codec::pack(record));
        if (record.retired.empty()) transaction_.owner.erase(cluster::retired_replicas_key(group));
        else transaction_.owner.put(cluster::retired_replicas_key(group), codec::pack(record.retired));
    }

    void restore_ownership(cluster::group_id group, cluster::group_map const& map) {
        storage::write_batch& writes = transaction_.groups.writes_in(group);
        std::string const prefix = cluster::group_key(cluster::group_key_kind::ownership);
        writes.erase_span(prefix, codec::prefix_end(prefix));
        std::set<std::uint32_t> families;
        for (cluster::group_shard const& shard : map.shards()) {
            if (shard.group != group) continue;
            writes.put(cluster::ownership_key(shard.number), cluster::big_endian(shard.generation));
            families.insert(shard.family);
        }
        // The next mover finds this token, and erases the rows that the group does not own.
        writes.put(cluster::group_key(cluster::group_key_kind::move_token), cluster::big_endian(node_.unique_number()));
        // An open transaction may have read rows that are gone, so its next write must fail.
        for (auto const& [object, rule] : map.objects()) {
            if (families.contains(rule.family)) transaction_.owner.erase(cluster::definition_notice(object));
        }
    }

    /// The root group is read last, because it gets each PREPARE TRANSACTION first.
    void release_finished_transactions(cluster::group_id group) {
        std::string const labels = mvcc::held_label_key({}), lists = cluster::prepared_groups_key({});
        auto const page =
            cluster::move_fence(node_, {}, [] {}).read_page(group, {labels, codec::prefix_end(labels)}, SIZE_MAX);
        std::set<std::string> names;
        for (storage::slice const& label : page->rows) names.emplace(label.key.substr(labels.size()));
        node_.root().catch_up();
        exec::sql_view const root(shared_.shard->stored(), {}, nullptr);
        auto scan = root.scan(lists, codec::prefix_end(lists));
        for (storage::slice list; scan.next(list);)
            names.erase(codec::unpack<cluster::prepared_groups>(list.value).name);

        for (std::string const& name : names) {
            if (mvcc::is_group_commit(name)) continue;
            transaction_.groups.lock_in(transaction_.owner, group,
                                        {mvcc::held_content_key(name), mvcc::lock_mode::update},
                                        mvcc::lock_wait::block);
            transaction_.groups.writes_in(group).erase(mvcc::held_label_key(name));
            transaction_.groups.writes_in(group).erase(mvcc::held_content_key(name));
        }
    }

    instance::shared_state& shared_;
    cluster::group_node& node_;
    cluster::move_transaction transaction_;
};

}  // namespace phantomdb::sql
