/// @file Defines `tree_builder`, which writes the trees of a new vector index in bounded memory.
///
/// 1. An external sort groups the rows by prefix, and shuffles each group. The first rows of a group are thus a sample.
/// 2. A group that fits into memory is clustered into partitions. Any other is divided by centroids from its first rows,
///    through another sort.
/// 3. The centroids of a tree's partitions stay in memory, and are clustered into branches.
#pragma once

#include <phantomdb/storage/spill/record_sorter.hpp>
#include <phantomdb/table/vectors/calibration.hpp>
#include <phantomdb/table/vectors/clustering.hpp>
#include <phantomdb/table/vectors/indexed_rows.hpp>

#include <map>

namespace phantomdb::vectors {

/// Writes one tree. It borrows the space and the sink.
class new_tree final : tree_nodes {
public:
    new_tree(space const& points, tree_keys keys, exec::index_builder::entry_sink put)
        : keys_(std::move(keys)), put_(put), calibration_(points) {}

    /// The first call of this chooses the queries of the calibration.
    void offer_sample(std::span<std::string const> rows, std::span<point const> points, bool is_whole_tree) {
        if (std::exchange(has_sample_, true) || (is_whole_tree && rows.size() < calibration::least_rows)) return;
        for (std::size_t i = 0; i < std::min(rows.size(), calibration::samples); ++i)
            calibration_.add_query({rows[i], points[i]});
    }

    void add_partitions(std::span<std::string const> rows, std::span<point const> points) {
        for (point_cluster const& part : bounded_clusters(points)) {
            node_view node = add_node(part);
            point const& centroid = centroids_.emplace_back(point_of_coarse(node.centroid));
            std::vector<coded_row> members;
            for (std::size_t const member : part.members) {
                members.emplace_back(rows[member], points[member].data(), centroid);
                put_(keys_.row(section::locators, rows[member]), bytes_of(node.number));
            }
            calibration_.enter_partition(node.number, node.centroid);
            for (std::string const& block : make_code_blocks(members)) {
                put_(keys_.codes(node.number, node.parts++), block);
                calibration_.add_block(block);
            }
            node.rows = static_cast<std::uint32_t>(members.size());
            header_.rows += node.rows;
            partitions_.push_back(node);
        }
    }

    void finish() {
        for (point_cluster const& part : bounded_clusters(centroids_)) {
            std::uint32_t const branch = children_[0].emplace_back(add_node(part)).number;
            for (std::size_t const member : part.members) children_[branch].push_back(partitions_[member]);
        }
        for (auto const& [parent, nodes] : children_) {
            for (node_view const& node : nodes) put_(keys_.node(parent, node.number), node.bytes());
        }
        header_.shares = calibration_.finish(*this);
        put_(keys_.header(), bytes_of(header_));
    }

private:
    node_view add_node(point_cluster const& part) {
        return {++header_.last_number, 0, 0, memory_.copy(make_coarse(part.centroid))};
    }
    void each_child(std::uint32_t parent, function_ref<void(node_view const&)> visit) override {
        for (node_view const& node : children_[parent]) visit(node);
    }

    tree_keys keys_;
    exec::index_builder::entry_sink put_;
    calibration calibration_;
    bool has_sample_ = false;
    tree_header header_;
    arena memory_;
    std::vector<point> centroids_;
    std::vector<node_view> partitions_;
    std::map<std::uint32_t, std::vector<node_view>> children_;
};

class tree_builder final : public exec::index_builder {
public:
    explicit tree_builder(exec::index_reference target)
        : target_(target), indexed_(target), rows_(target.spill), entries_(target.spill) {}

    void add(exec::keyed_row const& row, entry_sink) override {
        auto const key = indexed_.key_of(target_, admitted_, row.cells);
        if (!key) return;
        std::string_view const id = row.key.substr(schema::id_bytes);
        point position;
        if (section const part = indexed_.points.project(key->value, position); part == section::inbox)
            rows_.add(key->prefix, id, position);
        else entries_.add(tree_keys(target_.index.id, key->prefix).row(part, id), {});
    }

    void finish(entry_sink put) override {
        auto const collect = [&](std::string_view key, std::string_view value) { entries_.add(key, value); };
        for (rows_.advance(); rows_.is_valid;) {
            new_tree tree(indexed_.points, {target_.index.id, rows_.group()}, collect);
            add_group(rows_, tree, true);
            tree.finish();
        }
        for (storage::slice entry; entries_.next(entry);) put(entry.key, entry.value);  // Sorted keys fill their pages.
    }

private:
    /// A key is a group and a hash. A value is a point and a row ID.
    struct shuffled_rows {
        explicit shuffled_rows(storage::spill_account* spill) : sorter(spill) {}

        void add(std::string group, std::string_view id, point const& position) {
            sorter.add(group.append(bytes_of(codec::hash64(id))),
                       std::string(reinterpret_cast<char const*>(position.data()), position.size() * sizeof(float))
                           .append(id));
        }
        void advance() { is_valid = sorter.next(current); }
        std::string_view group() const { return current.key.substr(0, current.key.size() - sizeof(std::uint64_t)); }

        storage::record_sorter sorter;
        storage::slice current;
        bool is_valid = false;
    };

    struct row_batch {
        std::vector<std::string> ids;
        std::vector<point> points;
    };

    /// Returns whether the group has more rows.
    bool read_batch(shuffled_rows& rows, std::string_view group, row_batch& batch) const {
        constexpr std::size_t least_rows = 4 * max_members, most_rows = 250'000, overhead_bytes = 128;
        std::size_t const point_bytes = indexed_.points.size() * sizeof(float);
        std::size_t const limit = std::clamp<std::size_t>(
            storage::memory_budget::bytes() / 4 / (point_bytes + overhead_bytes), least_rows, most_rows);
        for (batch = {}; rows.is_valid && rows.group() == group; rows.advance()) {
            if (batch.ids.size() == limit) return true;
            batch.ids.emplace_back(rows.current.value.substr(point_bytes));
            rows.current.value.copy(reinterpret_cast<char*>(batch.points.emplace_back(indexed_.points.size()).data()),
                                    point_bytes);
        }
        return false;
    }

    /// Consumes the current group.
    void add_group(shuffled_rows& rows, new_tree& tree, bool may_divide) const {
        constexpr std::size_t fanout = 16;
        std::string const group(rows.group());
        row_batch batch;
        bool const is_large = read_batch(rows, group, batch);
        tree.offer_sample(batch.ids, batch.points, !is_large);
        if (!is_large || !may_divide) {
            for (; !batch.ids.empty(); read_batch(rows, group, batch)) tree.add_partitions(batch.ids, batch.points);
            return;
        }
        std::vector<point_cluster> const parts = k_means(batch.points, fanout);
        shuffled_rows divided(target_.spill);
        std::uint64_t sizes[fanout]{}, total = 0;
        for (; !batch.ids.empty(); read_batch(rows, group, batch)) {
            for (std::size_t i = 0; i < batch.ids.size(); ++i, ++total) {
                check_cancelled();
                std::size_t const part = nearest_cluster(parts, batch.points[i]);
                ++sizes[part];
                divided.add(std::string(1, static_cast<char>(part)), batch.ids[i], batch.points[i]);
            }
        }
        // A part with nearly all rows consists of equal points, and another division would not separate them.
        for (divided.advance(); divided.is_valid;)
            add_group(divided, tree, sizes[load<std::uint8_t>(divided.group())] < total / 8 * 7);
    }

    exec::index_reference target_;
    exec::index_rows admitted_;
    indexed_rows indexed_;
    shuffled_rows rows_;
    storage::record_sorter entries_;
};

}  // namespace phantomdb::vectors
