/// @file Defines what a `group_snapshot` does as `placed_rows`: it prefetches lookups, and sends questions to pieces.
#pragma once

#include <phantomdb/cluster/groups/pieces.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/split_row.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

bool has_several_groups(std::span<group_shard const> shards) {
    return std::ranges::any_of(shards, [&](group_shard const& shard) { return shard.group != shards.front().group; });
}

/// Returns whether some range of a family's homes is divided among groups.
bool interleaves_groups(std::span<group_shard const> family) {
    return std::ranges::adjacent_find(family, [](group_shard const& first, group_shard const& second) {
               return second.hash_from != 0 && first.group != second.group;
           }) != family.end();
}

/// Returns the keys of `object` that correspond to a range of the row keys of a colocated table.
key_range colocated_keys(key_range const& rows, std::uint32_t object) {
    std::string const prefix = storage::object_prefix(object);
    bool const has_end = storage::object_of(rows.second) == storage::object_of(rows.first);
    return {prefix + rows.first.substr(schema::id_bytes),
            has_end ? prefix + rows.second.substr(schema::id_bytes) : storage::object_end(object)};
}

key_range all_keys_of(std::uint32_t object) { return {storage::object_prefix(object), storage::object_end(object)}; }

}  // namespace

// ---- lookups ----

bool group_snapshot::reads_one_time() const { return mode_ == read_mode::at_time || time() != 0; }

void group_snapshot::fetch_ahead(std::vector<std::string> const& keys) const {
    if (!reads_one_time()) return;
    std::vector<std::string_view> wanted(keys.begin(), keys.end());
    std::ranges::sort(wanted);
    wanted.erase(std::ranges::unique(wanted).begin(), wanted.end());
    std::vector<std::optional<storage::stored_value>> values(wanted.size());
    get_many(wanted, values);
}

void group_snapshot::fetch_ahead(std::vector<key_range> const& ranges) const {
    if (ranges.empty() || !reads_one_time() || !is_user_key(ranges.front().first)) return;
    std::uint32_t const object = storage::object_of(ranges.front().first);
    auto const known = map_for(object, [](group_map const&) { return std::set<group_id>(); });
    require_definition(object);
    std::map<key_range, std::vector<std::pair<group_id, row_page>>> pages;
    for (auto const& [from, to] : ranges) {
        key_range first(from, nearer_end(known->span_of(from).to, to));
        if (first_pages_.find(0, first) == nullptr) pages.try_emplace(std::move(first));
    }
    std::map<group_id, read_request> by_group;
    shard_limits const& limits = node_.limits().pages;
    for (auto const& [range, answers] : pages) {
        for (auto& [group, part] : requests_for(known->span_of(range.first), range.first, range.second)) {
            read_request& request = by_group[group];
            request.claims.merge(part.claims);
            request.first_ranges.push_back(range);
        }
    }
    std::size_t page_count = 0;
    for (auto const& [group, request] : by_group) page_count += request.first_ranges.size();
    for (auto& [group, request] : by_group)
        request.page_bytes = std::min(limits.first_page_bytes, limits.part_bytes / page_count);

    request_list requests(std::move_iterator(by_group.begin()), std::move_iterator(by_group.end()));
    std::vector<read_result> results = read_all(requests);
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto const& [group, request] = requests[i];
        if (results[i].first_pages.size() != request.first_ranges.size()) throw unreadable_answer();
        for (std::size_t page = 0; page < request.first_ranges.size(); ++page)
            pages[request.first_ranges[page]].emplace_back(group, std::move(results[i].first_pages[page]));
    }
    for (auto& [range, answers] : pages)
        first_pages_.keep(0, range, merge_pages(known->span_of(range.first), range, false, std::move(answers)));
}

// ---- placement ----

double group_snapshot::remote_share(std::uint32_t object) const {
    constexpr double merge_share = 0.05;  // Even local pages of several groups must be copied and merged.
    auto const known = node_.map();
    object_rule const* const rule = known->rule_of(object);
    if (rule == nullptr) return 0;
    auto const shards = known->shards_of(rule->family);
    auto const remote =
        std::ranges::count_if(shards, [&](group_shard const& shard) { return node_.replica(shard.group) == nullptr; });
    return std::max(static_cast<double>(remote) / static_cast<double>(shards.size()),
                    interleaves_groups(shards) ? merge_share : 0);
}

/// A statement that may stay in one group sends no join to a replica, so it needs neither the oracle nor exact colocation.
/// A snapshot that prefers the root must not be bound to it before the statement has read anything.
std::shared_ptr<group_map const> group_snapshot::map_of_placements(std::uint32_t object) const {
    if (!reads_one_time() || (prefers_root_ && time() == 0 && node_.map()->rule_of(object) == nullptr))
        return node_.map();
    return map_for(object, [](group_map const&) { return std::set<group_id>(); });
}

object_placement group_snapshot::placement_of(std::uint32_t object) const {
    if (mode_ != read_mode::at_time && (mode_ != read_mode::one_group || keeps_plans_here_))
        return {.stays_here = true};
    auto const known = map_of_placements(object);
    object_rule const* const rule = known->rule_of(object);
    if (rule == nullptr) {
        // The root group may still divide the object among the shards of its one log.
        placed_rows const* const root_shards = placed_rows_of(root_);
        return {.stays_here = root_shards != nullptr && root_shards->placement_of(object).family != 0};
    }
    auto const shards = known->shards_of(rule->family);
    bool const is_hashed = interleaves_groups(shards);
    auto const is_local = [&](group_shard const& shard) { return node_.replica(shard.group) != nullptr; };
    return {rule->family, is_hashed, rule->columns.size(), !is_hashed && std::ranges::all_of(shards, is_local)};
}

std::vector<std::string> group_snapshot::split_points(std::uint32_t family) const {
    auto const known = map_of_placements(family);
    std::vector<std::string> points;
    for (group_shard const& shard : known->shards_of(family)) {
        if (shard.hash_from == 0) points.push_back(shard.from);
    }
    return points;
}

std::vector<placed_range> group_snapshot::ranges_of(std::span<key_range const> keys) const {
    if (keys.empty()) return {};
    auto const known = map_for(storage::object_of(keys.front().first), [&](group_map const& candidate) {
        std::set<group_id> groups;
        for (auto const& [from, to] : keys) groups.merge(candidate.groups_in(from, to));
        return groups;
    });
    std::vector<placed_range> ranges;
    auto const add_piece = [&](group_span const& span, group_id group) {
        if (ranges.empty() || ranges.back().keys.first != span.from) ranges.push_back({{span.from, span.to}, {}});
        std::vector<placed_piece>& pieces = ranges.back().pieces;
        if (std::ranges::find(pieces, group, &placed_piece::owner) != pieces.end()) return;
        key_filter owns;
        if (has_several_groups(span.shards))
            owns = [known, group](std::string_view key) { return known->group_of(key) == group; };
        pieces.push_back({group, node_.replica(group) != nullptr, std::move(owns)});
    };
    for (auto const& [from, to] : keys) {
        for (group_span const& span : known->spans_in(from, to)) {
            if (span.shards.empty()) add_piece(span, root_group);
            for (group_shard const& shard : span.shards_in(std::max(from, span.from), nearer_end(to, span.to)))
                add_piece(span, shard.group);
        }
    }
    // Questions that are sent together would each bind another position of the newest state.
    if (ranges.size() > 1 && time() == 0) {
        read_request nothing;
        read_in(static_cast<group_id>(ranges.front().pieces.front().owner), nothing);
    }
    return ranges;
}

// ---- questions ----

/// The first read of a group goes to its leader. Later ones prefer this node's replica, and any replica can serve them.
class group_snapshot::call_to_piece final : public piece_call {
public:
    call_to_piece(group_snapshot const& snapshot, group_id group, piece_request request)
        : snapshot_(snapshot), node_(snapshot.node_), group_(group), request_(std::move(request)) {
        choose_nodes();
        send_to_next();
    }

    std::string wait(mvcc::interrupt const* cancel) override {
        for (;; send_to_next()) {
            if (std::optional<std::string> const body = await(cancel)) {
                auto reply = codec::unpack<piece_reply>(*body);
                return snapshot_.accept(group_, request_.read, reply.read) ? std::move(reply.answer) : std::string();
            }
            if (!nodes_.empty()) continue;
            if (request_.read.point.barrier) return {};
            read_request binding = request_.read;
            snapshot_.read_in(group_, binding);  // It waits for a leader.
            choose_nodes();
        }
    }
    bool was_answered_here() const override { return asked_ == node_.self(); }

private:
    void choose_nodes() {
        shared_binding const known = snapshot_.find_binding(group_);
        request_.read.point = snapshot_.point_of(group_, known);
        auto const add = [&](raft::node_id node) {
            if (node != raft::nobody && std::ranges::count(nodes_, node) == 0) nodes_.push_back(node);
        };
        if (known != nullptr && node_.replica(group_) != nullptr) add(node_.self());
        add(node_.leader_of(group_));
        auto const map = node_.map();
        if (auto const record = map->groups().find(group_); known != nullptr && record != map->groups().end()) {
            for (auto const& [replica, node] : record->second.replicas) add(node);
        }
    }

    void send_to_next() {
        call_.reset();
        if (nodes_.empty()) return;
        asked_ = nodes_.front();
        nodes_.erase(nodes_.begin());
        call_.emplace(node_.send(asked_, group_, group_request_kind::fragment, codec::pack(request_)));
    }

    std::optional<std::string> await(mvcc::interrupt const* cancel) {
        try {
            return call_ ? node_.await(*call_, cancel) : std::nullopt;
        } catch (error const& failure) {
            // Another replica may still have the state, or a root replica that is not behind.
            if (failure.code != errc::serialization_failure && failure.code != no_leader_answers) throw;
            return std::nullopt;
        }
    }

    group_snapshot const& snapshot_;
    group_node& node_;
    group_id const group_;
    piece_request request_;
    std::vector<raft::node_id> nodes_;  // These have not been asked yet.
    raft::node_id asked_ = raft::nobody;
    std::optional<pending_call> call_;
};

std::unique_ptr<piece_call> group_snapshot::ask(piece_question question) const {
    auto const group = static_cast<group_id>(question.owner);
    std::uint32_t const table = storage::object_of(question.keys.first);
    auto const known = map_for(table, [&](group_map const&) { return std::set{group}; });
    group_span const& span = known->span_of(question.keys.first);
    PHANTOMDB_ASSERT(!span.shards.empty());

    piece_request request;
    request.question = std::move(question.body);
    for (group_shard const& shard : span.shards) {
        if (shard.group == group) request.read.claims.insert({shard.number, shard.generation});
    }
    if (has_several_groups(span.shards)) request.shards.assign(span.shards.begin(), span.shards.end());
    auto const add_object = [&](std::uint32_t object, key_range keys) {
        require_definition(object);
        std::uint32_t const chunks = object | codec::chunk_object_bit;
        object_rule const* const rule = known->rule_of(object);
        if (rule == nullptr) {
            request.in_root.insert(request.in_root.end(), {all_keys_of(object), all_keys_of(chunks)});
            return;
        }
        request.ranges.insert(request.ranges.end(), {std::move(keys), all_keys_of(chunks)});
        if (!request.shards.empty()) request.rules.emplace(object, *rule);
    };
    if (std::ranges::count(question.objects, table) == 0) add_object(table, std::move(question.keys));
    for (std::uint32_t const object : question.objects) add_object(object, colocated_keys(question.range.keys, object));
    if (!request.in_root.empty()) {
        PHANTOMDB_ASSERT(time() != 0);
        request.root_barrier = find_binding(root_group)->barrier;
    }
    if (group == root_group) bind_locally(group, request.read);
    return std::make_unique<call_to_piece>(*this, group, std::move(request));
}

}  // namespace phantomdb::cluster
