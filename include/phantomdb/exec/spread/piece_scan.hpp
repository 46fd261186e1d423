/// @file Defines `piece_scan`, the scan of a cut table inside a fragment, and `piece_run`, which holds it to one piece and one page.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/exec/vector/listed_scan.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Row keys without their table's id: [from, to). An empty `to` is the end.
struct piece_bounds {
    std::string from, to;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & from & to;
    }
};

/// Says which page of a piece is wanted.
struct page_order {
    piece_bounds bounds;
    std::uint64_t rows_to_read = 0;  ///< The page ends once the driver has read so many, and something has come of it.
    /// The page is for a `piece_merge`: each row begins with a key of the driver, and the rows are sorted by it. Such a
    /// page may be empty, because the other pieces may have all that a LIMIT needs.
    bool has_keys = false;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & bounds & rows_to_read & has_keys;
    }
};

/// What the operators of a fragment share while it runs once.
struct piece_run {
    /// A page ends with the chunk of the driver that exceeds one of these.
    static constexpr std::size_t page_bytes = std::size_t{1} << 19, page_groups = std::size_t{1} << 17;
    /// A join can give any number of rows for one chunk, and some fragments have no pages.
    static constexpr std::size_t most_bytes = std::size_t{32} << 20;

    page_order order;
    cluster::key_filter owns;
    bool is_paged = false;

    std::uint64_t rows_read = 0, rows_given = 0;
    std::size_t bytes_given = 0, groups = 0;
    std::optional<piece_bounds> rest;     ///< where the driver has stopped early
    std::vector<std::string> first_keys;  ///< With `has_keys`, an aggregate notes the key of each group's first row.

    bool is_full() const {
        bool const has_enough = (rows_given > 0 || order.has_keys) && rows_read >= order.rows_to_read;
        return is_paged && (bytes_given >= page_bytes || groups >= page_groups || has_enough);
    }
};

/// The keys that a scan by row key reads.
class scanned_spans {
public:
    scanned_spans(schema::table_layout const& layout, plan::plan_node const& scan, dynamic_bounds bounds,
                  std::optional<value_list> values)
        : layout_(&layout),
          is_whole_(scan.access == plan::access::full),
          bounds_(std::move(bounds)),
          values_(std::move(values)) {}

    schema::table_layout const& layout() const { return *layout_; }
    schema::object_id counted_as() const { return is_whole_ ? layout_->table->id : layout_->primary()->id; }

    /// In rising order; none is empty or without an end.
    std::vector<key_span> evaluate(dynamic_context& context) {
        if (is_whole_) return {whole_table(*layout_)};
        std::vector<key_span> spans;
        auto const add = [&] {
            key_span span = make_key_span(*layout_, *layout_->primary(), bounds_.evaluate(context));
            if (span.exact) span.to = span.from + '\0';
            if (!span.empty) spans.push_back(std::move(span));
        };
        if (!values_) return add(), spans;
        if (!bounds_.may_read(context)) return spans;
        chunk row;
        row.count = 1;
        values_->prepare(context, row);
        for (datum const& value : values_->at(0)) {
            bounds_.one_of = nullable_datum{value};
            add();
        }
        std::ranges::sort(spans, {}, &key_span::from);
        return spans;
    }

private:
    schema::table_layout const* layout_;
    bool is_whole_;
    dynamic_bounds bounds_;
    std::optional<value_list> values_;
};

/// Reads no key outside the piece: a holder's store may have anything there.
struct piece_scan {
    using flow = chunk_flow;

    scanned_spans spans;
    stored_chunks rows;
    piece_run* piece;
    bool is_reverse;
    std::vector<storage::slice> slices{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        key_span const table = whole_table(spans.layout());
        piece_bounds const& bounds = piece->order.bounds;
        std::string const from = table.from + bounds.from;
        std::string const to = bounds.to.empty() ? table.to : table.from + bounds.to;
        sql_view const& view = context.shared.view;
        scan_counter<dynamic_context> counter;
        flow_signal signal = flow_signal::more;
        std::vector<cluster::key_range> ranges;
        for (key_span const& span : spans.evaluate(context)) {
            std::string const &low = std::max(span.from, from), &high = std::min(span.to, to);
            if (low < high) ranges.emplace_back(low, high);
        }
        for (std::size_t i = 0, fetched = 0; i < ranges.size(); ++i) {
            auto const& [low, high] = ranges[i];
            if (i == fetched && ranges.size() > 1) fetched += fetch_ahead(context, std::span(ranges).subspan(i));
            signal = is_reverse ? walk(context, view.scan_backward(low, high, rows.wanted()), counter, sink)
                                : walk(context, view.scan(low, high, rows.wanted()), counter, sink);
            if (signal == flow_signal::stop || piece->rest) break;
        }
        counter.end(context, spans.counted_as());
        return signal;
    }

private:
    /// Prefetches the first ranges of an IN list if the session's node reads them itself. Returns their number.
    static std::size_t fetch_ahead(dynamic_context& context, std::span<cluster::key_range const> ranges) {
        constexpr std::size_t most_ranges = 256, most_key_bytes = std::size_t{256} << 10;
        if (context.shared.holders == nullptr) return ranges.size();
        std::vector<cluster::key_range> wanted;
        std::size_t count = 0;
        for (std::size_t bytes = 0; count < std::min(ranges.size(), most_ranges) && bytes < most_key_bytes; ++count) {
            auto const& [from, to] = ranges[count];
            bytes += from.size() + to.size();
            if (bytes < most_key_bytes && context.shared.view.is_reachable(from, to)) wanted.push_back(ranges[count]);
        }
        try {
            context.shared.holders->fetch_ahead(wanted);
        } catch (error const& failure) {  // A lookup that is reached meets its error itself.
            if (failure.code == errc::query_canceled) throw;
        }
        return count;
    }

    template <class Scan, class Sink>
    flow_signal walk(dynamic_context& context, Scan scan, scan_counter<dynamic_context>& counter, Sink& sink) {
        for (std::size_t most = 4;; most = std::min(most * 3, chunk_capacity)) {  // as `table_reader` does
            if (slices.size() < most) slices.resize(most);
            std::size_t const count = scan.next_chunk(std::span(slices).first(most));
            if (count == 0) return flow_signal::more;
            context.call.check_cancelled();
            context.call.memory.reset();
            std::string_view const last_key = slices[count - 1].key;
            std::span<storage::slice const> const stored = keep_owned(count);
            if (!stored.empty() && counter.pass(stored, [&] {
                    return rows.pass(context, spans.layout(), stored, sink);
                }) == flow_signal::stop)
                return flow_signal::stop;
            piece->rows_read += count;
            if (!piece->is_full()) continue;
            std::string const last(last_key.substr(schema::id_bytes));
            piece_bounds const& bounds = piece->order.bounds;
            piece->rest = is_reverse ? piece_bounds{bounds.from, last} : piece_bounds{last + '\0', bounds.to};
            return flow_signal::more;
        }
    }

    std::span<storage::slice const> keep_owned(std::size_t count) {
        auto const read = std::span(slices).first(count);
        if (!piece->owns) return read;
        auto const is_foreign = [&](storage::slice const& row) { return !piece->owns(row.key); };
        return {read.begin(), std::ranges::remove_if(read, is_foreign).begin()};
    }
};

}  // namespace phantomdb::exec
