/// @file Implements `partition_reader`.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/table/partitions/partition_reader.hpp>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

namespace phantomdb::exec {

namespace {

using owned_entries = std::vector<std::pair<std::string, std::string>>;

flow_signal pass_owned_rows(owned_entries const& rows, stored_row_sink sink) {
    std::vector<storage::slice> slices;
    slices.reserve(rows.size());
    for (auto const& [key, bytes] : rows) slices.push_back({key, bytes});
    return sink(slices);
}

}  // namespace

/// The entries of one leaf's index. It copies them in growing batches, so that a merge of many leaves pins no pages.
class partition_reader::merge_input {
public:
    merge_input(partition_node const& leaf, table_reader reader, scan_bounds const& bounds, bool reverse)
        : leaf_(leaf), reader_(std::move(reader)), rest_(reader_.span_of(bounds)), reverse_(reverse) {}

    /// Moves to the next entry, and returns false at the end.
    bool advance(sql_view const& view) {
        if (++position_ < entries_.size()) return true;
        if (rest_.empty) return false;
        reverse_ ? load(view.scan_backward(rest_.from, rest_.to)) : load(view.scan(rest_.from, rest_.to));
        return !entries_.empty();
    }
    std::string_view sort_key() const { return std::string_view(entries_[position_].first).substr(schema::id_bytes); }
    schema::object_id counted_as() const { return reader_.counted_as(); }

    /// Returns the key of the current entry's row, and the row in the format of `root`.
    std::pair<std::string, std::string> row(sql_view const& view, schema::table_layout const& root) const {
        auto const& [key, bytes] = entries_[position_];
        if (!reader_.is_through_index()) return {key, leaf_.stored_as(root, bytes)};
        std::string const row_key = storage::object_prefix(leaf_.table().id).append(reader_.row_key_in(bytes));
        auto const stored = view.get(row_key);
        if (!stored)
            throw error(errc::index_corrupted, "index entry without a row in table \"" + leaf_.table().name + "\"");
        return {row_key, leaf_.stored_as(root, *stored)};
    }

private:
    template <class Scan>
    void load(Scan scan) {
        constexpr std::size_t largest_batch = 64;
        check_cancelled();
        std::size_t const wanted = std::min(2 * entries_.size() + 1, largest_batch);
        entries_.clear();
        position_ = 0;
        std::size_t bytes = 0;
        auto const has_room = [&] { return entries_.size() < wanted && bytes < largest_batch << 10; };
        for (storage::slice entry; has_room() && scan.next(entry); bytes += entry.value.size())
            entries_.emplace_back(entry.key, entry.value);
        if (has_room()) rest_.empty = true;
        else if (reverse_) rest_.to = entries_.back().first;
        else rest_.from = entries_.back().first + '\0';
    }

    partition_node const& leaf_;
    table_reader reader_;
    key_span rest_;
    bool reverse_;
    owned_entries entries_;
    std::size_t position_ = 0;
};

std::vector<std::uint32_t> partition_reader::leaves_for(scan_bounds const& bounds) const {
    using enum plan::comparison;
    if (scan_.index == plan::none || plan::uses_method(scan_.access)) return select_leaves(*tree_, filter);
    auto const index = static_cast<std::size_t>(scan_.index);
    std::vector<partition_test> tests;
    auto const add = [&](std::size_t place, plan::comparison op, std::optional<nullable_datum> const& cell) {
        if (!cell || (op != equal && (cell->null || bounds.pattern != pattern_kind::absent))) return;
        auto const column = tree_->column_of(tree_->layout()->table->indexes[index].keys[place]);
        if (column && tree_->is_key_column(*column)) tests.push_back({*column, op, {*cell}});
    };
    for (std::size_t i = 0; i < bounds.equal.size(); ++i) add(i, equal, bounds.equal[i]);
    add(bounds.equal.size(), bounds.lower_inclusive ? greater_equal : greater, bounds.lower);
    add(bounds.equal.size(), bounds.upper_inclusive ? less_equal : less, bounds.upper);
    std::vector<partition_test const*> of_bounds;
    of_bounds.reserve(tests.size());
    for (partition_test const& test : tests) of_bounds.push_back(&test);
    std::vector<std::uint32_t> leaves = select_leaves(*tree_, filter, std::move(of_bounds));
    if (bounds.null_keys == 0 || leaves.empty()) return leaves;
    // A column that is nullable in the root may be in the primary keys of all leaves, which cannot encode NULL.
    return reader_of(*tree_->leaves()[leaves[0]]).is_through_index() ? leaves : std::vector<std::uint32_t>();
}

table_reader partition_reader::reader_of(partition_node const& leaf) const {
    int const index = scan_.index == plan::none ? -1 : leaf.indexes[static_cast<std::size_t>(scan_.index)];
    return {*leaf.layout, scan_.access, index, scan_.reverse, scan_.skips_nulls};
}

bool partition_reader::needs_merge(scan_bounds const& bounds, std::vector<std::uint32_t> const& leaves) const {
    if (!keeps_order_ || leaves.size() < 2 || scan_.index == plan::none || plan::uses_method(scan_.access))
        return false;
    schema::index_descriptor const& index = tree_->layout()->table->indexes[static_cast<std::size_t>(scan_.index)];
    if (bounds.equal.size() == index.keys.size() || index.method == schema::engine::hash) return false;
    schema::index_key const& first = index.keys[bounds.equal.size()];
    partition_node const* const parent = tree_->leaves()[leaves[0]]->parent;
    return !parent->map->orders_rows() || parent->key_columns.size() > 1 || first.descending ||
           tree_->column_of(first) != parent->key_columns[0] ||
           std::ranges::any_of(leaves, [&](std::uint32_t leaf) { return tree_->leaves()[leaf]->parent != parent; });
}

flow_signal partition_reader::read(sql_view const& view, scan_bounds const& bounds, stored_row_sink sink) {
    std::vector<std::uint32_t> leaves = leaves_for(bounds);
    if (needs_merge(bounds, leaves)) return merge(leaves, view, bounds, sink);
    if (scan_.reverse) std::ranges::reverse(leaves);
    for (std::uint32_t const leaf : leaves) {
        check_cancelled();
        if (read_leaf(*tree_->leaves()[leaf], view, bounds, sink) == flow_signal::stop) return flow_signal::stop;
    }
    return flow_signal::more;
}

flow_signal partition_reader::read_leaf(partition_node const& leaf, sql_view const& view, scan_bounds const& bounds,
                                        stored_row_sink sink) {
    if (!reader_ || &reader_->layout() != leaf.layout.get()) reader_ = reader_of(leaf);
    if (leaf.has_root_format && !leaf.layout->has_dropped_variable) reader_->read_only(large_values);
    current_ = leaf.has_root_format ? leaf.layout.get() : tree_->layout().get();
    std::uint64_t count = 0;
    flow_signal const signal = reader_->read(view, bounds, [&](std::span<storage::slice const> rows) {
        count += rows.size();
        if (leaf.has_root_format) return sink(rows);
        owned_entries converted;
        for (storage::slice const& row : rows) converted.emplace_back(row.key, leaf.stored_as(*current_, row.value));
        return pass_owned_rows(converted, sink);
    });
    if (usage == nullptr) return signal;
    relation_usage& counted = usage->of(reader_->counted_as());
    ++counted.scans;
    counted.rows_read += count;
    return signal;
}

flow_signal partition_reader::merge(std::vector<std::uint32_t> const& leaves, sql_view const& view,
                                    scan_bounds const& bounds, stored_row_sink sink) {
    constexpr std::size_t largest_batch = 256;
    current_ = tree_->layout().get();
    std::deque<merge_input> inputs;
    std::vector<merge_input*> heap;
    for (std::uint32_t const position : leaves) {
        partition_node const& leaf = *tree_->leaves()[position];
        merge_input& input = inputs.emplace_back(leaf, reader_of(leaf), bounds, scan_.reverse);
        if (usage != nullptr) ++usage->of(input.counted_as()).scans;
        if (input.advance(view)) heap.push_back(&input);
    }
    auto const comes_later = [&](merge_input const* a, merge_input const* b) {
        return scan_.reverse ? a->sort_key() < b->sort_key() : a->sort_key() > b->sort_key();
    };
    std::ranges::make_heap(heap, comes_later);
    for (std::size_t batch = 1; !heap.empty(); batch = std::min(3 * batch, largest_batch)) {
        owned_entries rows;
        while (rows.size() < batch && !heap.empty()) {
            std::ranges::pop_heap(heap, comes_later);
            rows.push_back(heap.back()->row(view, *current_));
            if (usage != nullptr) ++usage->of(heap.back()->counted_as()).rows_read;
            if (heap.back()->advance(view)) std::ranges::push_heap(heap, comes_later);
            else heap.pop_back();
        }
        if (pass_owned_rows(rows, sink) == flow_signal::stop) return flow_signal::stop;
    }
    return flow_signal::more;
}

}  // namespace phantomdb::exec
