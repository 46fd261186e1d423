/// @file Defines `shard_survey`: the shards within the root Raft group as a session's system tables show them. Private to the library.
#pragma once

#include <phantomdb/cluster/shards/shard_sizes.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/shard_labels.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// On a node. Shows the newest map and goals, with the transaction's own changes.
class shard_survey {
public:
    explicit shard_survey(system_rows& rows)
        : rows_(rows), labels_(rows), session_(rows.session), group_(session_.shared.replica->status().picture) {
        auto const view =
            session_.transaction() ? session_.transaction()->latest_view() : session_.shared.shard->view();
        group_.goals = read_goals(view);
        map_ = cluster::shard_map::read(view);
        if (!map_.empty()) objects_ = stored_objects(rows.catalog);
    }

    /// Returns the root group, with the goals.
    cluster::group_picture const& root() const { return group_; }

    std::vector<cluster::goal_verdict> verdicts() const {
        std::map<std::uint64_t, std::uint64_t> bytes;
        for (auto const& [number, spans] : cluster::spans_by_shard(map_)) {
            if (auto const size = measure(spans)) bytes[number] = size->bytes;
        }
        return cluster::judge_goals(group_, map_, bytes);
    }

    void add_shards() {
        auto spans = cluster::spans_by_shard(map_);
        auto const reports = session_.shared.replicated->shards().reports();
        for (cluster::placed_shard const& shard : map_.shards()) {
            auto const size = measure(spans[shard.number]);
            std::set<raft::node_id> fillers;
            nullable_datum filled;
            for (auto const& [filler, fill] : shard.fillers) {
                fillers.insert(filler);
                auto const report = reports.find(filler);
                if (report == reports.end() || !report->second.said.bytes_filled.contains(fill)) continue;
                filled = number(report->second.said.bytes_filled.at(fill) +
                                (filled.null ? 0 : static_cast<std::uint64_t>(filled.value.i)));
            }
            rows_.add(shard.number, home_text(shard.from), home_text(shard.to),
                      size ? number(size->keys) : nullable_datum{}, size ? number(size->bytes) : nullable_datum{},
                      node_numbers(shard.holders), node_numbers(fillers), filled,
                      shard.region.empty() ? std::nullopt : std::optional(shard.region),
                      shard.is_cut_by_hand || shard.is_placed_by_hand,
                      cluster::name_of(cluster::health_of(group_, shard)), cluster::root_group);
        }
    }

    /// It leaves out the objects that `groups` places.
    void add_spans(cluster::group_map const& groups) {
        std::set<raft::node_id> everyone;
        for (cluster::member_picture const& member : group_.members) everyone.insert(member.node);
        for (auto const& [id, object] : objects_) {
            if (id != object.id() || !rows_.is_here(object.table->schema) || !labels_.may_read(object)) continue;
            if (groups.rule_of(id) != nullptr) continue;
            std::string const first = storage::object_prefix(id), end = storage::object_end(id);
            schema::object_id const root = map_.root_of(id);
            auto const key_text = [&, &owner = object](std::string const& key) {
                return shard_labels::key_text(owner, owner.key_parts(), key.substr(schema::id_bytes));
            };
            for (cluster::map_span const& span : map_.spans_in(first, end)) {
                cluster::map_span const own{std::max(span.from, first), std::string(cluster::nearer_end(span.to, end)),
                                            span.shard};
                cluster::map_span const chunks{codec::chunk_prefix(own.from), codec::chunk_prefix(own.to), own.shard};
                auto size = measure({&own});
                if (size && id == object.table->id)
                    size->bytes += measure({&chunks}).value_or(cluster::shard_size()).bytes;
                rows_.add(id, span.shard ? number(span.shard->number) : nullable_datum{},
                          own.from > first ? std::optional(key_text(own.from)) : std::nullopt,
                          own.to < end ? std::optional(key_text(own.to)) : std::nullopt,
                          size ? number(size->keys) : nullable_datum{}, size ? number(size->bytes) : nullable_datum{},
                          node_numbers(span.shard ? span.shard->holders : everyone),
                          root != id && objects_.contains(root) ? number(root) : nullable_datum{}, cluster::root_group);
            }
        }
    }

private:
    static nullable_datum number(std::uint64_t value) { return datum{static_cast<std::int64_t>(value)}; }

    /// Of spans of one shard. Nothing where they cannot be read now: these tables are needed most when nodes are down.
    std::optional<cluster::shard_size> measure(std::vector<cluster::map_span const*> const& spans) const {
        session_.cancel.check();
        cluster::placed_shard const* const shard = spans.empty() ? nullptr : spans.front()->shard;
        if (shard != nullptr && cluster::health_of(group_, *shard) >= cluster::shard_health::unreachable)
            return std::nullopt;
        try {
            mvcc::local_shard const& root = *session_.shared.shard;
            return cluster::measure_shard(exec::sql_view(root.with_staged(root.stored()), {}, nullptr), spans);
        } catch (error const&) {
            return std::nullopt;
        }
    }

    /// As in `public.orders (17, 'b')`. Nothing for the start and the end of all homes.
    std::optional<std::string> home_text(std::string const& home) const {
        if (home.empty() || home == cluster::first_home()) return std::nullopt;
        schema::object_id const root = storage::object_of(home);
        auto found = objects_.find(root);
        if (found == objects_.end())  // children keep their place when their parent is dropped
            found = std::ranges::find(objects_, root, [&](auto const& entry) { return map_.root_of(entry.first); });
        if (found == objects_.end()) return "(dropped)";
        return labels_.bound(found->second, found->second.key_parts(), std::string_view(home).substr(schema::id_bytes));
    }

    system_rows& rows_;
    shard_labels labels_;
    session_context& session_;
    cluster::group_picture group_;
    cluster::shard_map map_;
    std::map<schema::object_id, stored_object> objects_;
};

}  // namespace phantomdb::sql
