/// @file Defines `legacy_row_service`, which answers other nodes' reads of the legacy shards that this node stores.
#pragma once

#include <phantomdb/cluster/shards/legacy/local_shards.hpp>
#include <phantomdb/cluster/shards/legacy/past_reads.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// It is thread-safe. Its members return nothing if this node does not have the rows as of the reader's snapshot.
template <class Store>
class legacy_row_service {
public:
    explicit legacy_row_service(local_shards<Store> const& local) : local_(local) {}

    /// `answer_question(view)` serves a request of kind `question`.
    template <class Answer>
    std::optional<std::string> answer(shard_request const& request, Answer const& answer_question) const {
        auto const moment = local_.moment_at(request.lsn);
        if (!moment || !has_all_of(*moment->map, request)) return std::nullopt;
        switch (request.kind) {
            case request_kind::keys:
                return answer_with(*moment, request, read_keys(*moment, request.keys, request.most_bytes));
            case request_kind::page: return codec::pack(read_page(*moment, request));
            case request_kind::first_pages: return codec::pack(read_first_pages(*moment, request));
            case request_kind::count: return codec::pack(std::uint64_t{moment->base.count(request.from, request.to)});
            case request_kind::question: return answer_question(view_of<Store>(*moment));
            case request_kind::group: break;
        }
        throw unknown_request();
    }

    /// Answers a lookup of a few rows that are in memory, and nothing else.
    std::optional<std::string> answer_at_once(shard_request const& request) const {
        constexpr std::size_t most_keys = 16;
        if (request.kind != request_kind::keys || request.keys.size() > most_keys) return std::nullopt;
        auto const moment = local_.try_moment_at(request.lsn);
        if (!moment || !has_all_of(*moment->map, request)) return std::nullopt;
        std::size_t const room = local_.limits().first_page_bytes;
        auto keys = read_keys_at_once(*moment, request.keys,
                                      request.most_bytes != 0 ? std::min<std::size_t>(room, request.most_bytes) : room);
        if (!keys) return std::nullopt;
        return answer_with(*moment, request, *std::move(keys));
    }

private:
    using moment_type = past_moment<typename Store::snapshot_type>;

    static std::string answer_with(moment_type const& moment, shard_request const& request,
                                   std::vector<found_key> keys) {
        auto const read_at = moment.later.empty() ? moment.base.lsn() : moment.later.back().lsn;
        return codec::pack(found_keys{std::max(read_at, request.unchanged_since), std::move(keys)});
    }

    bool has_all_of(shard_map const& map, shard_request const& request) const {
        auto const is_here = [&](map_span const& span) { return span.is_complete_on(local_.self()); };
        if (request.kind == request_kind::keys) {
            auto const has_key = [&](std::string const& key) { return is_here(map.span_of(key)); };
            return !request.keys.empty() && std::ranges::all_of(request.keys, has_key);
        }
        if (request.kind == request_kind::first_pages) {
            for (std::size_t i = 0; i + 1 < request.keys.size(); i += 2) {
                if (!std::ranges::all_of(map.spans_in(request.keys[i], request.keys[i + 1]), is_here)) return false;
            }
            return !request.keys.empty();
        }
        if (request.kind != request_kind::question)
            return std::ranges::all_of(map.spans_in(request.from, request.to), is_here);
        return std::ranges::all_of(request.shards, [&](std::uint64_t number) {
            placed_shard const* const shard = map.find(number);
            return shard != nullptr && shard->is_complete_on(local_.self());
        });
    }

    local_shards<Store> const& local_;
};

}  // namespace phantomdb::cluster
