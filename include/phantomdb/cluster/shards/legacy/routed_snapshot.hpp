/// @file Defines `routed_snapshot`, the model of `storage::routed_rows`: the spans that this node holds come from its store, the others
/// from their holders.
#pragma once

#include <phantomdb/cluster/shards/legacy/shard_rows.hpp>
#include <phantomdb/cluster/shards/part_cursor.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

enum class shown_keys : std::uint8_t {
    all,
    common,  ///< cursors skip all shards, as an image does
};

template <class Snapshot>
class routed_snapshot final : public shard_rows, private part_source<Snapshot> {
public:
    routed_snapshot(Snapshot local, std::shared_ptr<shard_map const> map, std::shared_ptr<shard_access> access,
                    std::shared_ptr<shard_caller> caller, shown_keys shown = shown_keys::all)
        : shard_rows(local.lsn(), std::move(map), std::move(access), std::move(caller)),
          local_(std::move(local)),
          shown_(shown) {}

    std::optional<storage::stored_value> get(std::string_view key) const override {
        if (is_here(key)) return local_.get(key);
        std::optional<storage::stored_value> found;
        fetch_keys({&key, 1}, {0}, {&found, 1});
        return found;
    }
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        local_.get_many(keys, out);
        std::vector<std::size_t> elsewhere;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!is_here(keys[i])) elsewhere.push_back(i);
        }
        if (!elsewhere.empty()) fetch_keys(keys, std::move(elsewhere), out);
    }
    std::uint64_t count(std::string_view from, std::string_view to) const override {
        std::uint64_t total = fetch_count(from, to);
        for (map_span const& span : map().spans_in(from, to)) {
            if (span.is_complete_on(self()))
                total += local_.count(std::max<std::string_view>(from, span.from), nearer_end(to, span.to));
        }
        return total;
    }
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override {
        part_source<Snapshot> const& source = *this;
        return std::make_unique<part_cursor<Snapshot>>(source, limits(), from, to);
    }

private:
    void enter(cursor_part<Snapshot>& part, bool is_forward, std::size_t page_bytes) const override {
        map_span const& span = is_forward ? map().span_of(part.from) : map().spans_in({}, part.to).back();
        part.limit_to(span.from, span.to);
        if (span.shard != nullptr && shown_ == shown_keys::common) return;
        if (span.is_complete_on(self())) part.enter_store(local_, is_forward);
        else part.enter_page(fetch_page(*span.shard, {part.from, part.to}, !is_forward, page_bytes), is_forward);
    }

    Snapshot const local_;
    shown_keys const shown_;
};

}  // namespace phantomdb::cluster
