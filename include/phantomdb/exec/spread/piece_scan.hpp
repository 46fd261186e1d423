/// @file Defines `piece_scan`, the scan of a cut table inside a fragment, and `piece_run`, which holds it to one piece and one page.
#pragma once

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

/// What the operators of a fragment share while it runs once.
struct piece_run {
    /// A page ends with the chunk of the driver that exceeds one of these.
    static constexpr std::size_t page_bytes = std::size_t{1} << 19, page_groups = std::size_t{1} << 17;
    /// A join can give any number of rows for one chunk, and some fragments have no pages.
    static constexpr std::size_t most_bytes = std::size_t{32} << 20;

    piece_bounds bounds;
    bool is_paged = false;
    std::uint64_t rows_to_read = 0;  ///< the page ends once the driver has read so many, and something has come of it

    std::uint64_t rows_read = 0, rows_given = 0;
    std::size_t bytes_given = 0, groups = 0;
    std::optional<piece_bounds> rest;  ///< where the driver has stopped early

    bool is_full() const {
        return is_paged &&
               (bytes_given >= page_bytes || groups >= page_groups || (rows_given > 0 && rows_read >= rows_to_read));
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
        std::string const from = table.from + piece->bounds.from;
        std::string const to = piece->bounds.to.empty() ? table.to : table.from + piece->bounds.to;
        sql_view const& view = context.shared.view;
        scan_counter<dynamic_context> counter;
        flow_signal signal = flow_signal::more;
        for (key_span const& span : spans.evaluate(context)) {
            std::string const &low = std::max(span.from, from), &high = std::min(span.to, to);
            if (low >= high) continue;
            signal = is_reverse ? walk(context, view.scan_backward(low, high, rows.wanted()), counter, sink)
                                : walk(context, view.scan(low, high, rows.wanted()), counter, sink);
            if (signal == flow_signal::stop || piece->rest) break;
        }
        counter.end(context, spans.counted_as());
        return signal;
    }

private:
    template <class Scan, class Sink>
    flow_signal walk(dynamic_context& context, Scan scan, scan_counter<dynamic_context>& counter, Sink& sink) {
        for (std::size_t most = 4;; most = std::min(most * 3, chunk_capacity)) {  // as `table_reader` does
            if (slices.size() < most) slices.resize(most);
            std::span<storage::slice const> const stored(slices.data(), scan.next_chunk(std::span(slices).first(most)));
            if (stored.empty()) return flow_signal::more;
            context.call.check_cancelled();
            context.call.memory.reset();
            if (counter.pass(stored, [&] { return rows.pass(context, spans.layout(), stored, sink); }) ==
                flow_signal::stop)
                return flow_signal::stop;
            piece->rows_read += stored.size();
            if (!piece->is_full()) continue;
            std::string const last(stored.back().key.substr(schema::id_bytes));
            piece->rest =
                is_reverse ? piece_bounds{piece->bounds.from, last} : piece_bounds{last + '\0', piece->bounds.to};
            return flow_signal::more;
        }
    }
};

}  // namespace phantomdb::exec
