/// @file Defines `placed_rows`: the rows of all shards at one position of the log, as far as other nodes are asked for them.
/// routed_snapshot.hpp adds those of this node.
#pragma once

#include <phantomdb/cluster/shards/count_cache.hpp>
#include <phantomdb/cluster/shards/row_cache.hpp>
#include <phantomdb/cluster/shards/shard_caller.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/routed_rows.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// What all snapshots of a node share.
struct shard_access {
    shard_access(raft::node_id node, shard_limits const& its_limits) : self(node), limits(its_limits), cache(limits) {}

    raft::node_id const self;
    shard_limits const limits;
    row_cache cache;
    count_cache counts;

    void note_write(std::string_view key, storage::lsn_type lsn) {
        cache.note_write(key, lsn), counts.note_write(key, lsn);
    }
    void note_write_of_all(storage::lsn_type lsn) { cache.note_write_of_all(lsn), counts.note_write_of_all(lsn); }
};

/// Rows that a holder has sent, by rising keys: all that [from, to) has.
struct fetched_page {
    std::string from, to;
    std::vector<storage::slice> rows;
    std::vector<storage::lsn_type> lsns;
    std::unique_ptr<std::string const> bytes;  ///< of `rows`
};

/// Thread-safe. Whatever asks a holder throws as `pending_call::wait`.
class placed_rows : public storage::routed_rows {
public:
    /// Without a `caller`, as in a directory that no server has open, other nodes' rows are refused with 55000.
    placed_rows(storage::lsn_type lsn, std::shared_ptr<shard_map const> map, std::shared_ptr<shard_access> access,
                std::shared_ptr<shard_caller> caller)
        : lsn_(lsn), map_(std::move(map)), access_(std::move(access)), caller_(std::move(caller)) {}

    storage::lsn_type lsn() const { return lsn_; }
    shard_map const& map() const { return *map_; }
    raft::node_id self() const { return access_->self; }
    shard_limits const& limits() const { return access_->limits; }

    bool is_at_hand(std::string_view key) const override {
        std::optional<storage::stored_value> value;
        return is_here(key) || access_->cache.find(key, lsn_, value);
    }
    bool is_unwritten_since(std::string_view key, storage::lsn_type lsn) const override {
        return !is_here(key) && access_->cache.last_write(key) <= lsn;
    }
    bool is_reachable(std::string_view from, std::string_view to) const override {
        return std::ranges::all_of(map_->spans_in(from, to), [&](map_span const& span) { return can_read(span); });
    }
    bool has_all_here() const override { return map_->is_complete_on(self()); }
    /// This node first if it is one, then those that answer and are near.
    std::vector<raft::node_id> holders_by_preference(placed_shard const& shard) const {
        return caller().by_preference(shard);
    }

    /// Has one of `nodes`, which hold all of `shards`, answer a question of at most 3 MB about them: see `shard_services`.
    pending_call ask(std::vector<raft::node_id> nodes, std::vector<std::uint64_t> shards, std::string question) const {
        PHANTOMDB_ASSERT(!shards.empty() && question.size() <= most_question_bytes);
        shard_request request{request_kind::question, lsn_, lsn_};
        request.shards = std::move(shards);
        request.question = std::move(question);
        return caller().call(std::move(nodes), request.shards.front(), request);
    }
    static constexpr std::size_t most_question_bytes = std::size_t{3} << 20;

    /// The first rows of [from, to), or the last. The range lies in one span of `shard`.
    fetched_page fetch_page(placed_shard const& shard, std::string_view from, std::string_view to, bool is_backward,
                            std::size_t most_bytes) const {
        shard_request const request{request_kind::page, lsn_,        lsn_,      {}, std::string(from),
                                    std::string(to),    is_backward, most_bytes};
        auto answer = codec::unpack<row_page>(call(shard, request).wait());
        fetched_page page{request.from, request.to, {}, {}, std::make_unique<std::string>(std::move(answer.rows))};
        for (std::string_view rest = *page.bytes; !rest.empty();) {
            storage::slice& row = page.rows.emplace_back();
            if (!codec::take_bytes(rest, row.key) || !codec::take_bytes(rest, row.value) ||
                !codec::take_varint(rest, page.lsns.emplace_back()))
                throw_unreadable();
        }
        if (!answer.is_last && page.rows.empty()) throw_unreadable();
        if (!answer.is_last && is_backward) page.from = page.rows.back().key;
        if (!answer.is_last && !is_backward) page.to = std::string(page.rows.back().key) + '\0';
        if (is_backward) std::ranges::reverse(page.rows), std::ranges::reverse(page.lsns);
        return page;
    }

protected:
    bool is_here(std::string_view key) const { return map_->span_of(key).is_complete_on(self()); }

    /// Puts the values of `keys[i]` into `out[i]`, for each `i` of `wanted`. All shards are asked at once.
    void fetch_keys(std::span<std::string_view const> keys, std::vector<std::size_t> wanted,
                    std::span<std::optional<storage::stored_value>> out) const {
        row_cache& cache = access_->cache;
        std::erase_if(wanted, [&](std::size_t i) { return cache.find(keys[i], lsn_, out[i]); });
        std::ranges::sort(wanted, {}, [&](std::size_t i) { return keys[i]; });
        struct lookup {
            shard_request request;
            std::span<std::size_t const> places;
            pending_call call;
        };
        std::vector<lookup> lookups;
        for (std::span<std::size_t const> rest = wanted; !rest.empty();) {
            map_span const& span = map_->span_of(keys[rest.front()]);
            shard_request request{request_kind::keys, lsn_};
            std::size_t count = 0;
            for (std::size_t bytes = 0;
                 count < rest.size() && span.contains(keys[rest[count]]) && bytes < limits().part_bytes; ++count) {
                std::string const& key = request.keys.emplace_back(keys[rest[count]]);
                request.unchanged_since = std::max(request.unchanged_since, std::min(cache.last_write(key), lsn_));
                bytes += key.size() + 1;
            }
            pending_call pending = call(*span.shard, request);
            lookups.push_back({std::move(request), rest.first(count), std::move(pending)});
            rest = rest.subspan(count);
        }
        for (lookup& one : lookups) {
            auto found = codec::unpack<found_keys>(one.call.wait());
            if (found.keys.size() != one.places.size()) throw_unreadable();
            for (std::size_t i = 0; i < one.places.size(); ++i)
                out[one.places[i]] = cache.keep(one.request.keys[i], std::move(found.keys[i]), found.read_at);
        }
    }

    /// Of the spans that this node lacks. Plans and system views must not fail or stand still for an estimate, so a shard that does
    /// not answer counts as empty.
    std::uint64_t fetch_count(std::string_view from, std::string_view to) const {
        std::uint32_t const object = storage::object_of(from);
        bool const is_whole_object = from == storage::object_prefix(object) && to == storage::object_end(object);
        std::uint64_t count = 0;
        std::vector<std::pair<std::string, pending_call>> calls;
        for (map_span const& span : map_->spans_in(from, to)) {
            if (span.is_complete_on(self()) || !can_read(span)) continue;
            shard_request request{request_kind::count, lsn_, lsn_};
            request.from = std::max<std::string_view>(from, span.from);
            request.to = nearer_end(to, span.to);
            if (auto const known = is_whole_object ? access_->counts.find(request.from, lsn_) : std::nullopt) {
                count += *known;
                continue;
            }
            calls.emplace_back(request.from, caller_->call(caller_->by_preference(*span.shard), span.shard->number,
                                                           request, limits().patience / 5));
        }
        for (auto& [first, pending] : calls) {
            try {
                auto const there = codec::unpack<std::uint64_t>(pending.wait());
                if (is_whole_object) access_->counts.keep(first, there, lsn_);
                count += there;
            } catch (error const&) {
            }
        }
        return count;
    }

private:
    bool can_read(map_span const& span) const {
        auto const answers = [&](raft::node_id node) { return caller_ != nullptr && !caller_->is_suspect(node); };
        return span.is_complete_on(self()) || std::ranges::any_of(span.shard->holders, answers);
    }
    shard_caller& caller() const {
        if (caller_ != nullptr) return *caller_;
        throw error(errc::object_not_in_prerequisite_state, "some rows of this database are on other nodes")
            .with_detail("This is the directory of a node whose cluster has shards.")
            .with_hint("Start phantomd on it, and ask that.");
    }
    pending_call call(placed_shard const& shard, shard_request const& request) const {
        return caller().call(holders_by_preference(shard), shard.number, request);
    }
    [[noreturn]] static void throw_unreadable() {
        throw error(errc::data_corrupted, "the answer of another node cannot be read");
    }

    storage::lsn_type const lsn_;
    std::shared_ptr<shard_map const> const map_;
    std::shared_ptr<shard_access> const access_;
    std::shared_ptr<shard_caller> const caller_;
};

/// Null where there are no shards. Lives as long as the snapshot.
template <class Snapshot>
placed_rows const* placed_rows_of(Snapshot const& snapshot) {
    return static_cast<placed_rows const*>(snapshot.routed());
}

}  // namespace phantomdb::cluster
