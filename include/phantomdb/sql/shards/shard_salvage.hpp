/// @file Saves the rows of shards that moved after the last commits of the surviving replicas. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/sql/shards/rebuild_plan.hpp>

#include <functional>
#include <map>
#include <set>
#include <utility>

namespace phantomdb::sql {

/// If a shard has moved between two rebuilt groups, the survivor of its old group may have the last copy of its rows.
/// A salvage copies them to the new group, which serves the shard only after the `rebuild_repair`. It may be repeated.
class shard_salvage {
public:
    using shard_numbers = std::set<std::uint64_t>;

    /// `on_step` is called before each read. What it throws ends the work.
    shard_salvage(cluster::group_node& node, rebuild_plan const& plan, std::function<void()> on_step)
        : node_(node), plan_(plan), map_(node.map()), reader_(node, {}, std::move(on_step)) {}

    /// Returns the shards that the map gives to a rebuilt group, and that the group does not know.
    std::map<cluster::group_id, shard_numbers> run() const {
        std::map<cluster::group_id, shard_numbers> unknown;
        for (cluster::group_shard const& shard : map_->shards()) {
            if (!plan_.steps.contains(shard.group) || is_known(shard)) continue;
            unknown[shard.group].insert(shard.number);
            for (auto const& [object, rule] : map_->objects()) {
                if (rule.family != shard.family) continue;
                copy_object(shard, object);
                copy_object(shard, object | codec::chunk_object_bit);
            }
        }
        return unknown;
    }

private:
    bool is_known(cluster::group_shard const& shard) const {
        cluster::read_request request;
        request.claims = {{shard.number, shard.generation}};
        return !reader_.read(shard.group, request).is_moved;
    }

    void copy_object(cluster::group_shard const& shard, std::uint32_t object) const {
        for (cluster::group_span const& span :
             map_->spans_in(storage::object_prefix(object), storage::object_end(object))) {
            if (span.shards.empty() || span.shards.front().from != shard.from) continue;
            for (auto const& [source, step] : plan_.steps) {
                for (std::string from = span.from; source != shard.group && from != span.to;) {
                    auto const page = reader_.read_page(source, {from, span.to}, cluster::move_limits().page_bytes);
                    add_missing_rows(shard, *page);
                    from = page->to;
                }
            }
        }
    }

    void add_missing_rows(cluster::group_shard const& shard, cluster::fetched_page const& page) const {
        cluster::read_request request;
        std::vector<std::string_view> values;
        for (storage::slice const& row : page.rows) {
            if (map_->shard_of(row.key) != &shard) continue;
            request.keys.emplace_back(row.key);
            values.push_back(row.value);
        }
        if (values.empty()) return;
        cluster::read_result const stored = reader_.read(shard.group, request);
        cluster::move_transaction transaction(node_, {});
        for (std::size_t i = 0; i < values.size(); ++i) {
            if (!stored.rows[i].is_present) transaction.groups.writes_in(shard.group).put(request.keys[i], values[i]);
        }
        transaction.groups.commit(transaction.owner, {}, nullptr);
    }

    cluster::group_node& node_;
    rebuild_plan const& plan_;
    std::shared_ptr<cluster::group_map const> const map_;
    cluster::move_fence const reader_;
};

}  // namespace phantomdb::sql
