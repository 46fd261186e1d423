/// @file Defines `root_survey`: the tables of the root group that have no shards, as a session's system tables show them
/// once the goal `copies` is set. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/group_health.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>
#include <phantomdb/sql/shards/shard_labels.hpp>

#include <algorithm>
#include <set>
#include <vector>

namespace phantomdb::sql {

/// Shard 0 stands for the tables that have yet to get shards, so that a script can wait until all shards are settled. It
/// is also shown while there is no table. The arguments outlive the survey.
class root_survey {
public:
    root_survey(system_rows& rows, cluster::group_picture const& root, cluster::group_map const& map)
        : rows_(rows), root_(root), map_(map) {
        if (!root.goals.copies) return;
        for (auto const& [id, object] : stored_objects(rows.catalog)) {
            if (id != object.id() || map.rule_of(id) != nullptr) continue;
            unplaced_.push_back(object);
            has_waiting_table_ = has_waiting_table_ || may_be_placed(*object.table);
        }
        for (cluster::member_picture const& member : root.members) everyone_.insert(member.node);
    }

    void judge(std::vector<cluster::goal_verdict>& verdicts) const {
        cluster::goal_verdict& verdict = *std::ranges::find(verdicts, "copies", &cluster::goal_verdict::name);
        if (!verdict.is_met() || everyone_.size() <= cluster::wanted_replicas(root_.goals, everyone_.size())) return;
        if (!has_waiting_table_ &&
            std::ranges::count(map_.shards(), cluster::root_group, &cluster::group_shard::group) == 0)
            return;
        verdict.problem = "Some tables are in the root Raft group, which every node stores.";
        verdict.advice = places_all_tables(root_.goals)
                             ? "Wait until they have moved. They start once no transaction is prepared."
                             : "Set the goal groups to auto.";
    }

    void add_shard() const {
        if (!root_.goals.copies || (!has_waiting_table_ && !map_.shards().empty())) return;
        std::vector<cluster::group_id> const open = open_groups(map_);
        cluster::group_id const group = has_waiting_table_ || open.empty() ? cluster::root_group : open.front();
        bool const is_in_root = group == cluster::root_group;
        cluster::shard_size size;
        for (stored_object const& object : unplaced_) {
            if (may_be_placed(*object.table)) measure(object, size);
        }
        rows_.add(0, nullptr, nullptr, size.keys, size.bytes,
                  node_numbers(is_in_root ? everyone_ : cluster::voting_nodes(map_.groups().at(group))),
                  node_numbers({}), nullptr, nullptr, false,
                  cluster::name_of(is_in_root && places_all_tables(root_.goals) ? cluster::shard_health::copying
                                                                                : cluster::shard_health::settled),
                  group);
    }

    void add_spans() const {
        shard_labels const labels(rows_);
        for (stored_object const& object : unplaced_) {
            if (!rows_.is_here(object.table->schema) || !labels.may_read(object)) continue;
            cluster::shard_size size;
            measure(object, size);
            rows_.add(object.id(),
                      may_be_placed(*object.table) ? nullable_datum(datum{std::int64_t{0}}) : nullable_datum(), nullptr,
                      nullptr, size.keys, size.bytes, node_numbers(everyone_), nullptr, cluster::root_group);
        }
    }

private:
    void measure(stored_object const& object, cluster::shard_size& size) const {
        rows_.session.cancel.check();
        mvcc::local_shard const& root = *rows_.session.shared.shard;
        exec::sql_view const view(root.with_staged(root.stored()), {}, nullptr);
        cluster::measure_span(view, storage::object_prefix(object.id()), storage::object_end(object.id()), size);
        cluster::shard_size chunks;
        std::uint32_t const chunk_object = object.id() | codec::chunk_object_bit;
        cluster::measure_span(view, storage::object_prefix(chunk_object), storage::object_end(chunk_object), chunks);
        size.bytes += chunks.bytes;
    }

    system_rows& rows_;
    cluster::group_picture const& root_;
    cluster::group_map const& map_;
    std::vector<stored_object> unplaced_;
    std::set<raft::node_id> everyone_;
    bool has_waiting_table_ = false;
};

}  // namespace phantomdb::sql
