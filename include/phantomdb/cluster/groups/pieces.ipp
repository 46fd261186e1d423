/// @file Opens the rows of a piece on a replica, and has the piece's question answered from them.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/pieces.hpp>
#include <phantomdb/cluster/groups/snapshot_reports.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/storage/spill/layered_cursor.hpp>

#include <memory>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// Reads each object from a snapshot of its own. It is immutable once `add` is no longer called.
class rows_by_object final : public storage::routed_rows {
public:
    /// Waits for the prepared commits that write keys of `ranges`. Returns those that the rows include.
    std::vector<storage::lsn_type> add(group_replica const& replica, opened_moment const& opened,
                                       std::vector<key_range> const& ranges, mvcc::interrupt const& cancel) {
        std::vector<storage::lsn_type> late_commits;
        for (key_range const& range : ranges) {
            resolved_moment resolved = replica.resolve(opened, {{}, range}, &cancel);
            late_commits.insert(late_commits.end(), resolved.late_commits.begin(), resolved.late_commits.end());
            snapshots_.emplace(storage::object_of(range.first), std::move(resolved.snapshot));
        }
        return late_commits;
    }

    std::optional<storage::stored_value> get(std::string_view key) const override { return rows_of(key).get(key); }
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        for (std::size_t i = 0; i < keys.size(); ++i) out[i] = get(keys[i]);
    }
    std::uint64_t count(std::string_view from, std::string_view to) const override {
        return rows_of(from).count(from, to);
    }
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override {
        return std::make_unique<storage::cursor_adapter<storage::database_cursor>>(rows_of(from).cursor(from, to));
    }
    bool has_all_here() const override { return true; }
    bool is_reachable(std::string_view, std::string_view) const override { return true; }
    bool is_at_hand(std::string_view) const override { return true; }
    bool is_unwritten_since(std::string_view, storage::lsn_type) const override { return false; }
    routed_rows const* stored_rows() const override { return nullptr; }

private:
    storage::database_snapshot const& rows_of(std::string_view key) const {
        auto const entry = snapshots_.find(storage::object_of(key));
        if (entry == snapshots_.end()) throw not_served_here();
        return entry->second;
    }

    std::map<std::uint32_t, storage::database_snapshot> snapshots_;
};

key_filter owned_keys(piece_request const& request, group_id group) {
    if (request.shards.empty()) return {};
    return [&request, group](std::string_view key) {
        group_span const span{{}, {}, &request.rules.at(storage::object_of(key)), request.shards};
        return span.shard_of(key)->group == group;
    };
}

piece_reply answer_piece(group_node& node, group_replica& replica, piece_request const& request,
                         piece_service const& service, mvcc::interrupt const& cancel) {
    auto const started = node.around().now();
    opened_moment const opened = replica.open(request.read.point);
    // The asker cannot report a position of the newest state until it has the reply, so this node does that meanwhile.
    auto const reported = std::make_shared<snapshot_reports::entry>(node.reports());
    bool const is_unreported = opened.time == newest_time && !request.read.point.barrier;
    if (is_unreported) reported->add_position(replica.group(), opened.moment.position);

    piece_reply reply{replica.read(opened, request.read, &cancel), {}};
    if (reply.read.is_moved) return reply;
    auto rows = std::make_shared<rows_by_object>();
    for (storage::lsn_type const lsn : rows->add(replica, opened, request.ranges, cancel))
        reply.read.late_commits.push_back(lsn);
    if (!request.in_root.empty()) {
        node.await_root(request.root_barrier);
        rows->add(node.root(), node.root().open({opened.time, request.root_barrier}), request.in_root, cancel);
    }
    reply.answer = service(request.question, opened.moment.base.through(std::move(rows)),
                           owned_keys(request, replica.group()), cancel);

    if (is_unreported && node.around().now() - started > node.limits().least_past / 4) {
        node.spawn([&node, reported] {
            try {
                node.pause(node.limits().least_past);
            } catch (error const&) {
                return;  // The node is stopping.
            }
        });
    }
    return reply;
}

}  // namespace

void serve_pieces(group_node& node, piece_service service) {
    node.serve(group_request_kind::fragment, [&node, service = std::move(service)](group_replica& replica,
                                                                                   std::string_view body,
                                                                                   mvcc::interrupt const* cancel) {
        PHANTOMDB_ASSERT(cancel != nullptr);  // Even a node's own questions arrive as calls.
        return codec::pack(answer_piece(node, replica, codec::unpack<piece_request>(body), service, *cancel));
    });
}

}  // namespace phantomdb::cluster
