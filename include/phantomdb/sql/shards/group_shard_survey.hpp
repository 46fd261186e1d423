/// @file Defines `group_shard_survey`: the shards of Raft groups as a session's system tables show them. Private to the
/// library.
#pragma once

#include <phantomdb/cluster/groups/estimates.hpp>
#include <phantomdb/cluster/groups/group_verdicts.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/shards/group_commands.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>
#include <phantomdb/sql/shards/shard_labels.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// It shows the newest map, with the transaction's own changes. Its arguments outlive it.
class group_shard_survey {
public:
    group_shard_survey(system_rows& rows, cluster::group_picture const& root)
        : rows_(rows),
          labels_(rows),
          root_(root),
          node_(rows.session.shared.replicated->groups()),
          groups_(rows.session.shared),
          map_(own_group_map(rows.session)) {
        if (!map_->objects().empty()) objects_ = stored_objects(rows.catalog);
        for (auto const& [id, rule] : map_->objects()) {
            if (objects_.contains(id) || id == schema::sagas_id) members_[rule.family].push_back(id);
        }
    }

    cluster::group_map const& map() const { return *map_; }

    void judge(std::vector<cluster::goal_verdict>& verdicts) {
        cluster::judge_raft_groups(root_, groups_.map->groups(), groups_.facts, verdicts);
        cluster::goal_verdict& verdict = *std::ranges::find(verdicts, "shard_size", &cluster::goal_verdict::name);
        if (!verdict.is_stated || !verdict.is_met()) return;
        for (auto const& [shard, size] : shard_sizes()) {
            if (!size || size->bytes <= root_.goals.shard_size()) continue;
            verdict.problem = "There is more than " + verdict.value + " in shard " + std::to_string(shard) + '.';
            verdict.advice = "Wait for the split. Rows with one shard key are never parted.";
            return;
        }
    }

    void add_shards() {
        auto sizes = shard_sizes();
        for (cluster::group_shard const& shard : map_->shards()) {
            auto const members = members_.find(shard.family);
            if (members == members_.end()) continue;  // This transaction has dropped them, or does not know them yet.
            schema::object_id const first = members->second.front();
            auto const bound = [&](std::string const& home) {
                if (first == schema::sagas_id) return std::string("phantom.sagas");
                return labels_.bound(objects_.at(first), home_parts(first), home);
            };
            auto const size = sizes[shard.number];
            rows_.add(shard.number, bound(shard.from), shard.to.empty() ? std::nullopt : std::optional(bound(shard.to)),
                      size ? number(size->keys) : nullable_datum(),
                      size && size->has_bytes ? number(size->bytes) : nullable_datum(), node_numbers(holders_of(shard)),
                      node_numbers(fillers_of(shard)), nullptr,
                      shard.region.empty() ? std::nullopt : std::optional(shard.region),
                      shard.is_cut_by_hand || shard.is_placed_by_hand, cluster::name_of(health_of(shard)), shard.group,
                      shard.hash_from, shard.hash_to);
        }
    }

    void add_spans() {
        for (auto const& [family, members] : members_) {
            if (family == schema::sagas_id) continue;
            for (schema::object_id const id : members) {
                stored_object const& object = objects_.at(id);
                if (!rows_.is_here(object.table->schema) || !labels_.may_read(object)) continue;
                auto sizes = sizes_of(id);
                auto const bound = [&](std::string const& home) {
                    return home.empty() ? std::nullopt
                                        : std::optional(shard_labels::key_text(object, home_parts(id), home));
                };
                for (cluster::group_shard const& shard : map_->shards_of(family)) {
                    auto const size = sizes[shard.number];
                    rows_.add(id, shard.number, bound(shard.from), bound(shard.to),
                              size ? number(size->keys) : nullable_datum(),
                              size && size->has_bytes ? number(size->bytes) : nullable_datum(),
                              node_numbers(holders_of(shard)),
                              id != members.front() ? number(members.front()) : nullable_datum(), shard.group,
                              shard.hash_from, shard.hash_to);
                }
            }
        }
    }

private:
    struct estimate {
        std::uint64_t keys = 0, bytes = 0;
        bool has_bytes = true;
    };
    /// A shard whose group has no leader has no estimate.
    using estimates = std::map<std::uint64_t, std::optional<estimate>>;

    static nullable_datum number(std::uint64_t value) { return datum{static_cast<std::int64_t>(value)}; }

    /// A home has no null markers in its shard key.
    std::vector<schema::key_part> home_parts(schema::object_id id) const {
        std::vector<schema::key_part> parts = objects_.at(id).key_parts();
        std::vector<cluster::key_column> const& columns = map_->rule_of(id)->columns;
        parts.resize(std::max(parts.size(), columns.size()));
        for (std::size_t i = 0; i < columns.size(); ++i) {
            parts[i] = {0, columns[i].type, columns[i].order};
            parts[i].order.never_null = true;
        }
        return parts;
    }

    cluster::group_facts const& facts_of(cluster::group_shard const& shard) { return groups_.facts[shard.group]; }
    std::set<raft::node_id> holders_of(cluster::group_shard const& shard) {
        if (shard.group != cluster::root_group)
            return cluster::holding_nodes(map_->groups().at(shard.group), facts_of(shard));
        std::set<raft::node_id> everyone;
        for (cluster::member_picture const& member : root_.members) everyone.insert(member.node);
        return everyone;
    }
    std::set<raft::node_id> fillers_of(cluster::group_shard const& shard) {
        if (shard.group == cluster::root_group) return {};
        cluster::group_id const next = map_->groups().contains(shard.destination) ? shard.destination : shard.group;
        std::set<raft::node_id> fillers = cluster::voting_nodes(map_->groups().at(next));
        for (raft::node_id const holder : holders_of(shard)) fillers.erase(holder);
        return fillers;
    }
    cluster::shard_health health_of(cluster::group_shard const& shard) {
        using cluster::group_health;
        using cluster::shard_health;
        if (shard.group == cluster::root_group && !open_groups(*map_).empty()) return shard_health::copying;
        switch (shard.group == cluster::root_group
                    ? group_health::ready
                    : cluster::health_of(root_, map_->groups().at(shard.group), facts_of(shard))) {
            case group_health::ready:
                return shard.is_moving || shard.destination != cluster::root_group ? shard_health::copying
                                                                                   : shard_health::settled;
            case group_health::surplus:
            case group_health::copying: return shard_health::copying;
            case group_health::draining: return shard_health::draining;
            case group_health::lacks_copies: return shard_health::lacks_copies;
            case group_health::starting:
            case group_health::rebuilding:
            case group_health::unreachable: return shard_health::unreachable;
            case group_health::lost: break;
        }
        return shard_health::lost;
    }

    /// Returns the mean size of the first entries. It reads no group without a leader, because that would wait.
    std::optional<std::uint64_t> entry_bytes(cluster::group_span const& span) const {
        constexpr std::uint64_t sample = 32;
        auto const is_led = [&](cluster::group_shard const& shard) { return node_.has_leader(shard.group); };
        if (!node_.has_leader(cluster::root_group) || !std::ranges::all_of(span.shards, is_led)) return std::nullopt;
        std::uint64_t keys = 0, bytes = 0;
        try {
            auto const view = rows_.session.shared.shard->view();
            auto scan = view.scan(span.from, span.to, codec::wanted_values::raw());
            for (storage::slice entry; keys < sample && scan.next(entry); ++keys)
                bytes += entry.key.size() + entry.value.size();
        } catch (error const&) {
            rows_.session.cancel.check();
            return std::nullopt;
        }
        return keys > 0 ? bytes / keys : 0;
    }

    /// A group counts its keys of a range. If it has several shards there, they get shares by their hash ranges.
    void add_estimates(cluster::group_span const& span, estimates& sizes) const {
        std::map<cluster::group_id, std::uint64_t> hashes;
        for (cluster::group_shard const& shard : span.shards) hashes[shard.group] += shard.hash_to - shard.hash_from;
        std::optional<std::uint64_t> bytes;
        for (cluster::group_shard const& shard : span.shards) {
            rows_.session.cancel.check();
            if (!node_.has_leader(shard.group)) continue;
            std::uint64_t const keys = node_.estimates().count(shard.group, {span.from, span.to}) *
                                       (shard.hash_to - shard.hash_from) / hashes[shard.group];
            if (keys > 0 && !bytes) bytes = entry_bytes(span);
            std::optional<estimate>& size = sizes[shard.number];
            if (!size) size.emplace();
            size->keys += codec::is_chunk_key(span.from) ? 0 : keys;
            size->bytes += keys * bytes.value_or(0);
            if (keys > 0 && !bytes) size->has_bytes = false;
        }
    }
    estimates sizes_of(schema::object_id id) const {
        estimates sizes;
        auto const add = [&](std::uint32_t object) {
            for (auto const& span : map_->spans_in(storage::object_prefix(object), storage::object_end(object)))
                add_estimates(span, sizes);
        };
        add(id);
        if (objects_.contains(id) && id == objects_.at(id).table->id &&
            node_.root().shard().stored().get(codec::split_rows_key))
            add(id | codec::chunk_object_bit);
        return sizes;
    }
    estimates shard_sizes() const {
        estimates all;
        for (auto const& [family, members] : members_) {
            for (schema::object_id const id : members) {
                for (auto const& [shard, size] : sizes_of(id)) {
                    estimate const before = all[shard].value_or(estimate());
                    all[shard] = {before.keys + size->keys, before.bytes + size->bytes,
                                  before.has_bytes && size->has_bytes};
                }
            }
        }
        return all;
    }

    system_rows& rows_;
    shard_labels labels_;
    cluster::group_picture const& root_;
    cluster::group_node& node_;
    group_survey groups_;
    std::shared_ptr<cluster::group_map const> map_;
    std::map<schema::object_id, stored_object> objects_;
    std::map<schema::object_id, std::vector<schema::object_id>> members_;  // by family, with rising IDs
};

}  // namespace phantomdb::sql
