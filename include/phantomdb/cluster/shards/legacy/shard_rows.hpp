/// @file Defines `shard_rows`: the rows of all shards at one position of the log, as far as other nodes are asked for them.
/// routed_snapshot.hpp adds those of this node.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/cluster/shards/legacy/count_cache.hpp>
#include <phantomdb/cluster/shards/legacy/row_cache.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/cluster/shards/shard_caller.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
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
    page_cache first_pages{limits.cache_bytes};
    count_cache counts;

    void note_write(std::string_view key, storage::lsn_type lsn) {
        cache.note_write(key, lsn), counts.note_write(key, lsn);
    }
    void note_write_of_all(storage::lsn_type lsn) { cache.note_write_of_all(lsn), counts.note_write_of_all(lsn); }
};

/// Thread-safe. Whatever asks a holder throws as `pending_call::wait`.
class shard_rows : public storage::routed_rows, public placed_rows {
public:
    /// Without a `caller`, as in a directory that no server has open, other nodes' rows are refused with 55000.
    shard_rows(storage::lsn_type lsn, std::shared_ptr<shard_map const> map, std::shared_ptr<shard_access> access,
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
        return caller().by_preference(shard.holders, shard.number);
    }

    double remote_share(std::uint32_t object) const override {
        auto const spans = map_->spans_in(storage::object_prefix(object), storage::object_end(object));
        auto const is_remote = [&](map_span const& span) { return !span.is_complete_on(self()); };
        return static_cast<double>(std::ranges::count_if(spans, is_remote)) / static_cast<double>(spans.size());
    }
    object_placement placement_of(std::uint32_t object) const override { return {map_->root_of(object)}; }
    std::vector<std::string> split_points(std::uint32_t family) const override {
        std::string const prefix = storage::object_prefix(family);
        std::vector<std::string> points;
        for (auto shard = std::ranges::lower_bound(map_->shards(), prefix, {}, &placed_shard::from);
             shard != map_->shards().end() && shard->from.starts_with(prefix); ++shard)
            points.push_back(shard->from.substr(prefix.size()));
        return points;
    }
    std::vector<placed_range> ranges_of(std::span<key_range const> keys) const override {
        std::vector<placed_range> ranges;
        for (auto const& [from, to] : keys) {
            for (map_span const& span : map_->spans_in(from, to)) {
                if (!ranges.empty() && ranges.back().keys.first == span.from) continue;
                ranges.push_back({{span.from, span.to}, {{0, span.is_complete_on(self())}}});
            }
        }
        return ranges;
    }
    /// A holder answers through its `shard_services`.
    std::unique_ptr<piece_call> ask(piece_question question) const override {
        PHANTOMDB_ASSERT(question.body.size() <= most_question_bytes);
        placed_shard const& shard = *map_->span_of(question.keys.first).shard;
        shard_request request{request_kind::question, lsn_, lsn_};
        request.shards = {shard.number};
        request.question = std::move(question.body);
        return std::make_unique<call_to_holder>(call(shard, request));
    }

    /// The first rows of [from, to), or the last. The range lies in one span of `shard`.
    std::shared_ptr<fetched_page const> fetch_page(placed_shard const& shard, key_range range, bool is_backward,
                                                   std::size_t most_bytes) const {
        if (auto known = is_backward ? nullptr : access_->first_pages.find(lsn_, range)) return known;
        shard_request const request{request_kind::page, lsn_,         lsn_,        {},
                                    range.first,        range.second, is_backward, most_bytes};
        return std::make_shared<fetched_page>(std::move(range), codec::unpack<row_page>(call(shard, request).wait()),
                                              is_backward);
    }

    void fetch_ahead(std::vector<std::string> const& keys) const override {
        std::vector<std::string_view> elsewhere;
        for (std::string const& key : keys) {
            if (!is_here(key) && can_read(map_->span_of(key))) elsewhere.push_back(key);
        }
        std::ranges::sort(elsewhere);
        elsewhere.erase(std::ranges::unique(elsewhere).begin(), elsewhere.end());
        std::vector<std::optional<storage::stored_value>> values(elsewhere.size());
        std::vector<std::size_t> all(elsewhere.size());
        std::iota(all.begin(), all.end(), std::size_t{0});
        if (!all.empty()) fetch_keys(elsewhere, std::move(all), values, bytes_ahead(elsewhere.size()));
    }
    void fetch_ahead(std::vector<key_range> const& ranges) const override {
        std::map<std::uint64_t, std::set<key_range>> by_shard;
        for (auto const& [from, to] : ranges) {
            map_span const& span = map_->span_of(from);
            if (span.is_complete_on(self())) continue;
            key_range first(from, nearer_end(span.to, to));
            if (!access_->first_pages.find(lsn_, first)) by_shard[span.shard->number].insert(std::move(first));
        }
        std::vector<std::pair<std::set<key_range> const*, pending_call>> calls;
        for (auto const& [number, wanted] : by_shard) {
            shard_request request{request_kind::first_pages, lsn_, lsn_};
            request.most_bytes = wanted.size() * std::min(bytes_ahead(ranges.size()), 2 * limits().first_page_bytes);
            for (auto const& [from, to] : wanted) request.keys.insert(request.keys.end(), {from, to});
            calls.emplace_back(&wanted, call(*map_->find(number), request, short_patience()));
        }
        for (auto& [asked, pending] : calls) {
            auto pages = codec::unpack<std::vector<row_page>>(pending.wait());
            if (pages.size() > asked->size()) throw unreadable_answer();
            for (auto range = asked->begin(); row_page & page : pages) {
                access_->first_pages.keep(lsn_, *range, std::make_shared<fetched_page>(*range, std::move(page), false));
                ++range;
            }
        }
    }

protected:
    bool is_here(std::string_view key) const { return map_->span_of(key).is_complete_on(self()); }

    /// Puts the values of `keys[i]` into `out[i]`, for each `i` of `wanted`. All shards are asked at once. With `bytes_a_key`,
    /// values are left out once those of a call have more on average.
    void fetch_keys(std::span<std::string_view const> keys, std::vector<std::size_t> wanted,
                    std::span<std::optional<storage::stored_value>> out, std::size_t bytes_a_key = 0) const {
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
            request.most_bytes = count * bytes_a_key;
            pending_call pending = call(*span.shard, request, bytes_a_key != 0 ? short_patience() : limits().patience);
            lookups.push_back({std::move(request), rest.first(count), std::move(pending)});
            rest = rest.subspan(count);
        }
        for (lookup& one : lookups) {
            auto found = codec::unpack<found_keys>(one.call.wait());
            if (found.keys.size() > one.places.size() || (found.keys.size() < one.places.size() && bytes_a_key == 0))
                throw unreadable_answer();
            for (std::size_t i = 0; i < found.keys.size(); ++i)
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
            calls.emplace_back(request.from, call(*span.shard, request, short_patience()));
        }
        for (auto& [first, pending] : calls) {
            try {
                auto const there = codec::unpack<std::uint64_t>(pending.wait());
                if (is_whole_object) access_->counts.keep(first, there, lsn_);
                count += there;
            } catch (error const& wrong) {
                if (wrong.code == errc::query_canceled) throw;
            }
        }
        return count;
    }

private:
    struct call_to_holder final : piece_call {
        explicit call_to_holder(pending_call sent) : call(std::move(sent)) {}
        std::string wait(mvcc::interrupt const* cancel) override { return call.wait(cancel); }

        pending_call call;
    };

    /// For each of `count` things that are fetched together before they are needed.
    std::size_t bytes_ahead(std::size_t count) const {
        return std::max<std::size_t>(limits().cache_bytes / 8 / count, 1);
    }
    bool can_read(map_span const& span) const {
        auto const answers = [&](raft::node_id node) { return caller_ != nullptr && !caller_->is_suspect(node); };
        return span.is_complete_on(self()) || std::ranges::any_of(span.shard->holders, answers);
    }
    shard_caller& caller() const {
        if (caller_ != nullptr) return *caller_;
        throw error(errc::object_not_in_prerequisite_state, "some rows of this database are on other nodes")
            .with_detail("This is the directory of a node whose cluster has shards.")
            .with_hint("Start phantomd on the directory, and query that server.");
    }
    /// For what a statement can do without.
    std::chrono::milliseconds short_patience() const { return limits().patience / 5; }
    pending_call call(placed_shard const& shard, shard_request const& request,
                      std::optional<std::chrono::milliseconds> patience = {}) const {
        return caller().call(holders_by_preference(shard), shard.number, request, patience);
    }

    storage::lsn_type const lsn_;
    std::shared_ptr<shard_map const> const map_;
    std::shared_ptr<shard_access> const access_;
    std::shared_ptr<shard_caller> const caller_;
};

}  // namespace phantomdb::cluster
