/// @file Defines `read_ahead`, which fetches what the next lookups in a table will ask other nodes for, in one call to each shard.
///
/// It only fills the caches of the node. The lookups then run as ever, so own writes, the order of rows and what SERIALIZABLE
/// notes are not its concern.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/table/table_access.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// For one operator.
class read_ahead {
public:
    /// Before each of `count` lookups, which are numbered from 0. `bounds_of(i)` gives the bounds of one, and may be called for this
    /// one and for later ones. Throws what that throws, and 57014.
    template <class BoundsOf>
    void before(std::size_t number, std::size_t count, sql_view const& view, table_reader const& reader,
                BoundsOf const& bounds_of) {
        if (number == 0) ready_ = count > 1 && is_of_use(view, reader) ? 0 : count;
        if (number < ready_) [[likely]]
            return;
        // Windows grow: a LIMIT above may soon have enough.
        std::size_t const end = std::min(count, number + std::clamp(3 * number, first_window, widest_window));
        std::vector<key_span> spans;
        std::size_t bytes = 0;
        for (ready_ = number; ready_ < end && bytes < most_key_bytes; ++ready_) {
            key_span span = reader.span_of(bounds_of(ready_));
            bytes += span.from.size() + span.to.size();
            if (!span.empty && bytes < 2 * most_key_bytes) spans.push_back(std::move(span));
        }
        // A lookup that is never reached must neither fail nor wait for a node that is down. The others meet their errors themselves.
        std::erase_if(spans, [&](key_span const& span) {
            return !view.is_reachable(span.from, span.exact ? span.from + '\0' : span.to);
        });
        try {
            fetch(view, reader, spans);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
        }
    }

private:
    static constexpr std::size_t first_window = 16, widest_window = 256, most_key_bytes = std::size_t{256} << 10;
    /// A lookup that finds more fetches them in batches by itself.
    static constexpr std::size_t most_entries = 16;

    static bool is_of_use(sql_view const& view, table_reader const& reader) {
        auto const* const holders = cluster::placed_rows_of(view.base());
        return holders != nullptr && !holders->has_all_here() && reader.reads_one_span_forward();
    }

    static void fetch(sql_view const& view, table_reader const& reader, std::vector<key_span> const& spans) {
        cluster::placed_rows const& holders = *cluster::placed_rows_of(view.base());
        std::vector<std::string> keys;
        std::vector<cluster::key_range> ranges;
        for (key_span const& span : spans)
            span.exact ? void(keys.push_back(span.from)) : void(ranges.emplace_back(span.from, span.to));
        holders.fetch_ahead(keys);
        holders.fetch_ahead(ranges);
        if (reader.fetches_rows()) holders.fetch_ahead(rows_behind(view, reader, spans));
    }

    /// The keys of the rows that the first index entries of each span lead to.
    static std::vector<std::string> rows_behind(sql_view const& view, table_reader const& reader,
                                                std::vector<key_span> const& spans) {
        sql_view const committed(view.base(), {}, nullptr);
        std::vector<std::string> keys;
        auto const add = [&](std::string_view rest) {
            schema::append_id(keys.emplace_back(), reader.layout().table->id);
            keys.back() += reader.row_key_in(rest);
        };
        std::array<storage::slice, most_entries> entries;
        for (key_span const& span : spans) {
            if (span.exact) {
                if (!view.base().routed()->is_at_hand(span.from)) continue;  // it has changed since the snapshot
                if (auto const rest = committed.get(span.from)) add(*rest);
                continue;
            }
            auto scan = committed.scan(span.from, span.to);
            for (storage::slice const& entry : std::span(entries).first(scan.next_chunk(entries))) add(entry.value);
        }
        return keys;
    }

    std::size_t ready_ = 0;  // lookups below this number were seen to
};

}  // namespace phantomdb::exec
