/// @file Makes rebuilt Raft groups agree with the root group again.
#pragma once

#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/rebuild.hpp>
#include <phantomdb/cluster/groups/rebuild_plan.hpp>

#include <set>
#include <string>

namespace phantomdb::cluster {

/// The commits that a survivor lacks may include DDL, moves and COMMIT PREPARED. One transaction, which may be repeated,
/// restores what these wrote about the group itself. It cannot restore their rows.
class rebuild_repair {
public:
    rebuild_repair(group_node& node, rebuild_host& host) : node_(node), host_(host), transaction_(node_, {}) {}

    /// Needs the leaders of all groups, and throws like a DDL statement.
    void commit(rebuild_plan const& plan) {
        transaction_.owner.lock(group_key(group_key_kind::schema_version));
        node_.root().catch_up();
        auto const map = node_.map();
        for (auto const& [group, step] : plan.steps) {
            drop_fenced_replicas(group, map->groups().at(group), step.record);
            restore_ownership(group, *map);
            release_finished_transactions(group);
            host_.give_up_feeds(transaction_.owner, group);
        }
        transaction_.owner.erase(definition_notice(0));  // All groups get the same schema version.
        transaction_.owner.commit();
    }

private:
    void drop_fenced_replicas(group_id group, group_record record, rebuild_record const& rebuild) {
        auto const is_fenced = [&](raft::node_id id) { return rebuild.fences(id); };
        std::erase_if(record.replicas, [&](auto const& replica) { return is_fenced(replica.first); });
        std::erase_if(record.voters, is_fenced);
        std::erase_if(record.retired, is_fenced);
        if (record.voters.empty()) record.voters = {rebuild.survivor};
        if (!record.voters.contains(record.leader)) record.leader = *record.voters.begin();
        transaction_.owner.put(group_record_key(group), codec::pack(record));
        if (record.retired.empty()) transaction_.owner.erase(retired_replicas_key(group));
        else transaction_.owner.put(retired_replicas_key(group), codec::pack(record.retired));
    }

    void restore_ownership(group_id group, group_map const& map) {
        storage::write_batch& writes = transaction_.groups.writes_in(group);
        std::string const prefix = group_key(group_key_kind::ownership);
        writes.erase_span(prefix, codec::prefix_end(prefix));
        std::set<std::uint32_t> families;
        for (group_shard const& shard : map.shards()) {
            if (shard.group != group) continue;
            writes.put(ownership_key(shard.number), big_endian(shard.generation));
            families.insert(shard.family);
        }
        // The next mover finds this token, and erases the rows that the group does not own.
        writes.put(group_key(group_key_kind::move_token), big_endian(node_.unique_number()));
        // An open transaction may have read rows that are gone, so its next write must fail.
        for (auto const& [object, rule] : map.objects()) {
            if (families.contains(rule.family)) transaction_.owner.erase(definition_notice(object));
        }
    }

    /// The root group is read last, because it gets each PREPARE TRANSACTION first.
    void release_finished_transactions(group_id group) {
        std::string const labels = mvcc::held_label_key({}), lists = prepared_groups_key({});
        auto const page = move_fence(node_, {}, [] {}).read_page(group, {labels, codec::prefix_end(labels)}, SIZE_MAX);
        std::set<std::string> names;
        for (storage::slice const& label : page->rows) names.emplace(label.key.substr(labels.size()));
        node_.root().catch_up();
        storage::database_snapshot const root = node_.root().shard().stored();
        auto cursor = root.cursor(lists, codec::prefix_end(lists));
        for (cursor.seek(lists); cursor.valid() && cursor.key().starts_with(lists); cursor.next())
            names.erase(codec::unpack<prepared_groups>(cursor.value()).name);

        for (std::string const& name : names) {
            if (mvcc::is_group_commit(name)) continue;
            transaction_.groups.lock_in(transaction_.owner, group,
                                        {mvcc::held_content_key(name), mvcc::lock_mode::update},
                                        mvcc::lock_wait::block);
            transaction_.groups.writes_in(group).erase(mvcc::held_label_key(name));
            transaction_.groups.writes_in(group).erase(mvcc::held_content_key(name));
        }
    }

    group_node& node_;
    rebuild_host& host_;
    move_transaction transaction_;
};

}  // namespace phantomdb::cluster
