/// @file Defines `tree_check`, which compares a vector index with its table.
///
/// Each code and each entry must match its row, and each row must have one of them.
#pragma once

#include <phantomdb/table/vectors/indexed_rows.hpp>
#include <phantomdb/table/vectors/tree_reader.hpp>

#include <cmath>
#include <set>

namespace phantomdb::vectors {

/// It borrows its arguments.
class tree_check {
public:
    tree_check(exec::index_reference target, exec::index_check const& check)
        : target_(target), check_(check), rows_(target) {}

    void run() {
        try {
            check_rows();
            check_entries();
        } catch (error const& failure) {
            if (failure.code != errc::index_corrupted) throw;
            check_.report("has a damaged partition");
        }
    }

private:
    postings::seekable_scan scan(schema::object_id id) const {
        return {check_.view, storage::object_prefix(id), storage::object_end(id)};
    }

    void check_rows() {
        for (auto rows = scan(target_.layout.table->id); rows.is_valid(); rows.next(), check_.step()) {
            auto const key = rows_.key_of(target_, rows.value());
            if (!key) continue;
            tree_keys const keys(target_.index.id, key->prefix);
            std::string_view const id = rows.key().substr(schema::id_bytes);
            point position;
            section const part = rows_.points.project(key->value, position);
            auto const entry = check_.view.get(keys.row(part, id));
            bool is_right = entry.has_value();
            if (part == section::inbox && !entry)
                is_right = check_.view.get(keys.row(section::locators, id)).has_value();
            else if (part == section::inbox)
                is_right = entry->size() == sizeof(float) + 2 * position.size() &&
                           std::sqrt(squared_gap_to_coarse(position, *entry)) <= coarse_rounding(*entry);
            if (!is_right) check_.report("has no current entry for " + check_.describe({rows.key(), rows.value()}));
            else if (entry) ++expected_entries_;
        }
    }

    void check_entries() {
        std::uint64_t entries = 0, locators = 0, coded_rows = 0;
        for (auto keys = scan(target_.index.id); keys.is_valid(); keys.next(), check_.step()) {
            auto const part = load<section>(keys.key(), schema::id_bytes);
            entries += part == section::undefined || part == section::outliers ||
                       (part == section::inbox && !keys.value().empty());
            locators += part == section::locators;
            if (part != section::headers) continue;
            std::uint64_t const rows = check_tree({target_.index.id, rows_.prefix_of(keys.key())});
            if (rows != load<tree_header>(keys.value()).rows) throw_damaged();
            coded_rows += rows;
        }
        if (entries > expected_entries_) check_.report("has entries that match no row");
        if (locators != coded_rows) throw_damaged();
    }

    /// Returns the number of codes.
    std::uint64_t check_tree(tree_keys const& keys) {
        std::uint64_t count = 0;
        stored_tree tree(check_.view, keys);
        for (ranked_node const& partition : tree.all_partitions()) {
            check_.step();
            point centroid;
            std::vector<coded_row> members;
            std::vector<std::string> ids;
            tree.read(
                {&partition, 1}, [&](std::string_view coarse) { centroid = point_of_coarse(coarse); },
                [&](std::string_view bytes) {
                    code_block const block(bytes, rows_.points.size());
                    for (std::size_t i = 0; i < block.size(); ++i) ids.push_back(members.emplace_back(block[i]).row);
                });
            if (centroid.size() != rows_.points.size() || std::set(ids.begin(), ids.end()).size() != partition.rows)
                throw_damaged();
            std::vector<point> const points = rows_.fetch(target_, check_.view, keys.prefix(), ids);
            for (std::size_t i = 0; i < ids.size(); ++i, ++count) {
                if (check_.view.get(keys.row(section::locators, ids[i])) != bytes_of(partition.number)) throw_damaged();
                bool const is_current =
                    !points[i].empty() && is_alike(members[i], {ids[i], points[i].data(), centroid});
                if (!is_current && !check_.view.get(keys.row(section::inbox, ids[i])))
                    check_.report("has a code that matches no row");
            }
        }
        return count;
    }

    /// A compiler that fuses multiplications with additions may flip a few signs.
    static bool is_alike(coded_row const& a, coded_row const& b) {
        std::size_t flipped = 0;
        for (std::size_t i = 0; i < a.code.size(); ++i) flipped += a.code[i] != b.code[i];
        return flipped <= a.code.size() / 4 && std::abs(a.factors.gain - b.factors.gain) <= a.factors.gain / 100;
    }

    exec::index_reference target_;
    exec::index_check const& check_;
    indexed_rows rows_;
    std::uint64_t expected_entries_ = 0;
};

}  // namespace phantomdb::vectors
