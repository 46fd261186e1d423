/// @file Defines `legacy_shard_survey`: the shards that an earlier release has made, as a session's system tables show them. Private to the library.
#pragma once

#include <phantomdb/cluster/shards/legacy/verdicts.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/legacy/conversion.hpp>
#include <phantomdb/sql/shards/shard_labels.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// It shows the newest map, with the transaction's own changes. Its arguments outlive it.
class legacy_shard_survey {
public:
    legacy_shard_survey(system_rows& rows, cluster::group_picture const& root)
        : rows_(rows), labels_(rows), session_(rows.session), group_(root) {
        map_ = cluster::shard_map::read(session_.transaction() ? session_.transaction()->latest_view()
                                                               : session_.shared.shard->view());
        if (!map_.empty()) objects_ = stored_objects(rows.catalog);
    }

    cluster::shard_map const& map() const { return map_; }

    /// A manual split point counts as pinned only once: here until `groups` has it, and then there.
    void add_shards(cluster::group_map const& groups) {
        std::map<std::uint64_t, std::vector<cluster::map_span const*>> spans;
        for (cluster::map_span const& span : map_.spans()) {
            if (span.shard != nullptr) spans[span.shard->number].push_back(&span);
        }
        auto const reports = session_.shared.replicated->legacy_shards().reports();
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
                      (shard.is_cut_by_hand || shard.is_placed_by_hand) && !is_split_point_inherited(shard, groups),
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
            exec::sql_view const view(root.with_staged(root.stored()), {}, nullptr);
            bool const has_chunks = view.get(codec::split_rows_key).has_value();  // Each span can cost an RPC.
            cluster::shard_size size;
            for (cluster::map_span const* const span : spans) {
                if (has_chunks || !codec::is_chunk_key(span->from))
                    cluster::measure_span(view, span->from, span->to, size);
            }
            return size;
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
    cluster::group_picture const& group_;
    cluster::shard_map map_;
    std::map<schema::object_id, stored_object> objects_;
};

}  // namespace phantomdb::sql
