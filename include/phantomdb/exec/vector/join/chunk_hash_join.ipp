#pragma once

#include <phantomdb/exec/vector/join/built_side.hpp>
#include <phantomdb/exec/vector/join/chunk_hash_join.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exec {

namespace {

/// The left side of one run of a join.
class probe_phase {
public:
    probe_phase(dynamic_context& context, probe_keys& keys, built_side& side, chunk_joiner& pairs, chunk_sink sink)
        : context_(context),
          keys_(keys),
          side_(side),
          table_(side.table),
          pairs_(pairs),
          sink_(sink),
          may_drop_(pairs.needs_right()) {}

    flow_signal operator()(chunk& unit) {
        rows_seen_ += unit.count;
        // Filters cost two passes over the right keys, which a short run would not earn back.
        if (may_drop_ && !side_.has_filters && rows_seen_ > rows_before_filters + table_.keys().size() / 4)
            side_.make_filters();
        for (auto const& [key, range] : side_.ranges) {
            int const position = keys_.positions[key];
            if (position >= 0 && keys_.columns.excludes(static_cast<std::size_t>(position), range))
                return flow_signal::more;
        }
        std::span<column_vector const> const keys = keys_.evaluate(context_, unit);
        yields_.resize(side_.filters.size());
        for (std::size_t i = 0; i < yields_.size(); ++i) {
            keys_.selection.resize(chunk_capacity);
            if (yields_[i].pays()) side_.filters[i].narrow(keys, unit, keys_.selection.data(), yields_[i]);
        }
        table_.probe(keys, unit, hits_);
        if (may_drop_ && hits_.count == 0) return flow_signal::more;
        if (may_drop_ && hits_.count != unit.count) {
            unit.selection = hits_.rows.data();
            unit.count = hits_.count;
        }
        keys_.columns.finish(unit);
        pairs_.begin(unit);
        flow_signal const signal = pairs_.takes_batches() ? pair_in_batches() : pair_one_by_one(unit);
        return signal == flow_signal::stop ? signal : pairs_.end(context_, sink_);
    }

private:
    static constexpr std::uint64_t rows_before_filters = 1000;

    flow_signal pair_in_batches() {
        if (table_.is_unique()) {
            for (std::size_t i = 0; i < hits_.count; ++i) hits_.end[i] = table_.row_of(hits_.begin[i]);
            return pairs_.add_pairs(context_, std::span(hits_.rows).first(hits_.count), hits_.end.data(), false, sink_);
        }
        lefts_.resize(chunk_capacity);
        rights_.resize(chunk_capacity);
        std::size_t count = 0;
        auto const flush = [&] {
            auto const lefts = std::span(lefts_).first(std::exchange(count, 0));
            return pairs_.add_pairs(context_, lefts, rights_.data(), std::ranges::adjacent_find(lefts) != lefts.end(),
                                    sink_);
        };
        for (std::size_t i = 0; i < hits_.count; ++i) {
            std::uint16_t const row = hits_.rows[i];
            for (std::uint32_t entry = hits_.begin[i], end = hits_.end[i]; entry < end; ++entry) {
                lefts_[count] = row;
                rights_[count] = table_.row_of(entry);
                count += table_.matches(hits_, entry, row) ? 1 : 0;
                if (count == chunk_capacity && flush() == flow_signal::stop) return flow_signal::stop;
            }
        }
        return flush();
    }

    flow_signal pair_one_by_one(chunk const& unit) {
        for (std::size_t i = 0; i < hits_.count; ++i) {
            chunk_row const row{&unit, hits_.rows[i]};
            for (std::uint32_t entry = hits_.begin[i]; entry < hits_.end[i] && pairs_.wants_more(row); ++entry) {
                if (table_.matches(hits_, entry, row.number) &&
                    pairs_.candidate(context_, row, stored_partner{}, table_.row_of(entry), sink_) == flow_signal::stop)
                    return flow_signal::stop;
            }
        }
        return flow_signal::more;
    }

    dynamic_context& context_;
    probe_keys& keys_;
    built_side& side_;
    join_table const& table_;
    chunk_joiner& pairs_;
    chunk_sink sink_;
    bool may_drop_;
    std::uint64_t rows_seen_ = 0;
    std::vector<key_filter::yield> yields_;
    probe_hits hits_;
    std::vector<std::uint16_t> lefts_;
    std::vector<std::uint32_t> rights_;
};

}  // namespace

flow_signal chunk_hash_join::run(dynamic_context& context, chunk_sink sink) {
    if (is_copy) {
        built_side& side = *shared->built;
        chunk_joiner pairs(joiner, &side.table.rows(), side.marks);
        probe_phase probe(context, left_keys, side, pairs, sink);
        return left.run(context, probe);
    }
    if (shared != nullptr) shared->built = nullptr;
    external_join spill = shape.make(context);
    std::optional<join_table> table(std::in_place, shape.right, shape.keeps_right);
    right.run(context, [&](chunk& unit) {
        std::span<column_vector const> const keys = right_keys.evaluate(context, unit);
        if (table && !spill.has_room(table->peak_bytes())) {
            std::size_t const bytes = table->peak_bytes();
            spill.activate(bytes);
            table->replay([&](keyed_chunk const& rows) { spill.add_right(rows, {}); });
            table.reset();
            spill.release_memory(bytes);
        }
        if (table) {
            table->add(unit, keys, shape.right_positions);
        } else {
            right_keys.hash(unit);
            spill.add_right(right_keys.keyed(unit), shape.right_positions);
        }
        return flow_signal::more;
    });
    if (!table) return spill.finish(context, left, &left_keys, joiner, sink);

    built_side side{*table};
    if (shared != nullptr && shape.keeps_right) side.marks = std::vector<std::atomic<bool>>(table->rows().size());
    chunk_joiner pairs(joiner, &table->rows(), side.marks);
    if (table->keys().size() == 0 && pairs.needs_right()) return flow_signal::more;
    table->seal();
    if (shared != nullptr) {
        if (pairs.needs_right()) side.make_filters();
        shared->built = &side;
    }
    probe_phase probe(context, left_keys, side, pairs, sink);
    flow_signal const signal = left.run(context, probe);
    if (!shape.keeps_right || signal == flow_signal::stop) return signal;
    return pairs.unmatched_right(context, table->rows(), sink);
}

}  // namespace phantomdb::exec
