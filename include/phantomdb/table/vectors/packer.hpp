/// @file Defines `tree_packer`, which moves inbox entries into partitions, and calibrates trees that have changed much.
#pragma once

#include <phantomdb/table/postings/packer.hpp>
#include <phantomdb/table/vectors/calibration.hpp>
#include <phantomdb/table/vectors/tree_editor.hpp>

namespace phantomdb::vectors {

class tree_packer final : public postings::packer {
public:
    /// The layout must outlive the packer.
    explicit tree_packer(exec::index_reference target)
        : packer(target.layout.table->id, target.descriptor()), target_(target), rows_(target) {}

private:
    std::size_t fold(exec::sql_transaction& transaction, exec::sql_view const& view, postings::seekable_scan& inbox,
                     std::size_t limit) override {
        constexpr std::size_t max_elements = 1 << 21;
        limit = std::min(limit, max_elements / rows_.points.size());
        std::size_t count = 0;
        while (inbox.is_valid() && count < limit) {
            // `view` lacks this step's writes, so a tree must not come twice. Prefixes with the same hash are interleaved.
            std::string const hashed(inbox.key().substr(0, tree_keys::slot_offset));
            count += fold_tree(transaction, view, inbox, limit - count);
            if (inbox.is_valid() && inbox.key().starts_with(hashed)) break;
        }
        return count;
    }

    std::size_t fold_tree(exec::sql_transaction& transaction, exec::sql_view const& view,
                          postings::seekable_scan& inbox, std::size_t limit) {
        tree_keys const keys(target_.index.id, rows_.prefix_of(inbox.key()));
        std::vector<std::string> ids;
        for (; inbox.is_valid() && ids.size() < limit && rows_.prefix_of(inbox.key()) == keys.prefix(); inbox.next()) {
            ids.emplace_back(inbox.key().substr(tree_keys::prefix_offset + keys.prefix().size()));
            transaction.record_read(inbox.key());
            transaction.erase(inbox.key());
        }
        tree_editor tree(target_, rows_, view, keys);
        tree.update(ids);
        tree_header header = tree.write(transaction);
        if (header.rows >= calibration::least_rows && header.changes > header.rows / 4) {
            header.shares = calibrate(transaction.untracked_view(), keys, header);
            header.changes = 0;
            transaction.put(keys.header(), bytes_of(header));
        }
        return ids.size();
    }

    search_shares calibrate(exec::sql_view const& view, tree_keys const& keys, tree_header const& header) {
        std::vector<std::string> ids;
        std::uint64_t seen = 0;
        keys.scan(view, section::locators, [&](std::string_view id, std::string_view) {
            if (++seen % (header.rows / calibration::samples) == 0) ids.emplace_back(id);
            return true;
        });
        calibration measured(rows_.points);
        std::vector<point> points = rows_.fetch(target_, view, keys.prefix(), ids);
        for (std::size_t i = 0; i < ids.size(); ++i) {
            if (!points[i].empty()) measured.add_query({ids[i], std::move(points[i])});
        }
        stored_tree tree(view, keys);
        for (ranked_node const& partition : tree.all_partitions()) {
            tree.read(
                {&partition, 1},
                [&](std::string_view centroid) { measured.enter_partition(partition.number, centroid); },
                [&](std::string_view block) { measured.add_block(block); });
        }
        return measured.finish(tree);
    }

    exec::index_reference target_;
    indexed_rows rows_;
};

}  // namespace phantomdb::vectors
