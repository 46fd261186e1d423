/// @file Makes up for the moves and rewrites that the survivors of a rebuild have missed.
#pragma once

#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/rebuild_plan.hpp>

#include <functional>
#include <map>
#include <set>
#include <utility>

namespace phantomdb::cluster {

/// Returns the tables and indexes that were truncated or rewritten after this schema version, each with its version.
inline std::map<std::uint32_t, std::uint64_t> rewrites_since(group_node const& node, std::uint64_t schema_version) {
    std::map<std::uint32_t, std::uint64_t> rewrites;
    storage::database_snapshot const root = node.root().shard().stored();
    for (auto const map = node.map(); auto const& [object, rule] : map->objects()) {
        std::uint64_t const version = stored_number(root, rewrite_key(object));
        if (version > schema_version) rewrites[object] = version;
    }
    return rewrites;
}

/// If a shard has moved between two rebuilt groups, the survivor of its old group may have the last copy of its rows.
/// A salvage copies them to the new group, which serves the shard only after the `rebuild_repair`. It may be repeated.
class shard_salvage {
public:
    using shard_numbers = std::set<std::uint64_t>;

    /// `on_step` is called before each read. What it throws ends the work.
    shard_salvage(group_node& node, rebuild_plan const& plan, std::function<void()> on_step)
        : node_(node), plan_(plan), map_(node.map()), reader_(node, {}, std::move(on_step)) {}

    struct erased_objects {
        std::set<std::uint32_t> objects;
        std::string raw_copy;  ///< This file of the group's leader has the erased keys.
    };

    /// Erases the keys that predate a rewrite, because they would be read in another layout. It must precede `run`.
    erased_objects erase_outdated(group_id group) const {
        erased_objects erased;
        move_transaction transaction(node_, {});
        for (auto const& [object, version] : rewrites_since(node_, plan_.steps.at(group).record.schema_version)) {
            read_request request;
            request.keys = {rewrite_key(object)};
            if (reader_.read(group, request).rows.front().value >= big_endian(version)) continue;
            storage::write_batch& writes = transaction.groups.writes_in(group);
            for (std::uint32_t const part : {object, object | codec::chunk_object_bit})
                writes.erase_span(storage::object_prefix(part), storage::object_end(part));
            writes.put(request.keys.front(), big_endian(version));
            if (!reader_.read_page(group, {storage::object_prefix(object), storage::object_end(object)}, 1)
                     ->rows.empty())
                erased.objects.insert(object);
        }
        if (!erased.objects.empty()) erased.raw_copy = node_.ask(group, group_request_kind::raw_copy, {});
        transaction.groups.commit(transaction.owner, {}, nullptr);
        return erased;
    }

    /// Returns the shards that the map gives to a rebuilt group, and that the group does not know.
    std::map<group_id, shard_numbers> run() const {
        std::map<group_id, shard_numbers> unknown;
        for (group_shard const& shard : map_->shards()) {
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
    bool is_known(group_shard const& shard) const {
        read_request request;
        request.keys = {ownership_key(shard.number)};
        return reader_.read(shard.group, request).rows.front().value == big_endian(shard.generation);
    }

    void copy_object(group_shard const& shard, std::uint32_t object) const {
        for (group_span const& span : map_->spans_in(storage::object_prefix(object), storage::object_end(object))) {
            if (span.shards.empty() || span.shards.front().from != shard.from) continue;
            for (auto const& [source, step] : plan_.steps) {
                for (std::string from = span.from; source != shard.group && from != span.to;) {
                    auto const page = reader_.read_page(source, {from, span.to}, move_limits().page_bytes);
                    add_missing_rows(shard, *page);
                    from = page->to;
                }
            }
        }
    }

    void add_missing_rows(group_shard const& shard, fetched_page const& page) const {
        read_request request;
        std::vector<std::string_view> values;
        for (storage::slice const& row : page.rows) {
            if (map_->shard_of(row.key) != &shard) continue;
            request.keys.emplace_back(row.key);
            values.push_back(row.value);
        }
        if (values.empty()) return;
        read_result const stored = reader_.read(shard.group, request);
        move_transaction transaction(node_, {});
        for (std::size_t i = 0; i < values.size(); ++i) {
            if (!stored.rows[i].is_present) transaction.groups.writes_in(shard.group).put(request.keys[i], values[i]);
        }
        transaction.groups.commit(transaction.owner, {}, nullptr);
    }

    group_node& node_;
    rebuild_plan const& plan_;
    std::shared_ptr<group_map const> const map_;
    move_fence const reader_;
};

}  // namespace phantomdb::cluster
