/// @file Defines the order in which a search visits the partitions of a tree.
#pragma once

#include <phantomdb/table/vectors/code_block.hpp>

#include <queue>

namespace phantomdb::vectors {

/// A tree in the store, or one that is being built or changed.
class tree_nodes {
public:
    virtual void each_child(std::uint32_t parent, function_ref<void(node_view const&)> visit) = 0;

protected:
    ~tree_nodes() = default;
};

struct ranked_node {
    float score;
    std::uint32_t parent, number, rows, parts;

    friend bool operator<(ranked_node const& a, ranked_node const& b) {
        return a.score != b.score ? a.score > b.score : a.number > b.number;
    }
};

/// Yields partitions by the scores of their centroids. It opens the nearest branches, far ahead of the partitions that it
/// has yielded, because a branch's centroid says little about its single partitions. It borrows its arguments.
class partition_order {
public:
    using scoring = function_ref<float(std::string_view centroid)>;

    partition_order(tree_nodes& nodes, scoring score) : nodes_(nodes), score_(score) { open(0, branches_); }

    std::optional<ranked_node> next() {
        constexpr std::size_t least_known = 768, known_per_visited = 8;
        for (; !branches_.empty() && partitions_.size() < least_known + known_per_visited * visited_; branches_.pop())
            open(branches_.top().number, partitions_);
        if (partitions_.empty()) return std::nullopt;
        ranked_node const nearest = partitions_.top();
        partitions_.pop();
        ++visited_;
        return nearest;
    }

private:
    void open(std::uint32_t parent, std::priority_queue<ranked_node>& into) {
        check_cancelled();
        nodes_.each_child(parent, [&](node_view const& child) {
            into.push({score_(child.centroid), parent, child.number, child.rows, child.parts});
        });
    }

    tree_nodes& nodes_;
    scoring score_;
    std::priority_queue<ranked_node> branches_, partitions_;
    std::size_t visited_ = 0;
};

/// Reads a tree from the store. It borrows its arguments.
class stored_tree final : public tree_nodes {
public:
    stored_tree(exec::sql_view const& view, tree_keys const& keys) : view_(view), keys_(keys) {}

    void each_child(std::uint32_t parent, function_ref<void(node_view const&)> visit) override {
        keys_.each_child(view_, parent, visit);
    }

    /// Passes each partition's centroid to `enter`, and then its blocks to `visit`.
    void read(std::span<ranked_node const> partitions, function_ref<void(std::string_view)> enter,
              function_ref<void(std::string_view)> visit) const {
        std::vector<std::string> keys;
        for (ranked_node const& partition : partitions) {
            if (partition.parts > max_members) throw_damaged();
            keys.push_back(keys_.node(partition.parent, partition.number));
            for (std::size_t part = 0; part < partition.parts; ++part)
                keys.push_back(keys_.codes(partition.number, part));
        }
        std::size_t count = 0;
        each_value(view_, keys, codec::wanted_values::raw(), [&](std::size_t i, std::string_view value) {
            if (i != count++) throw_damaged();
            if (load<section>(keys[i], schema::id_bytes) == section::nodes) enter(value.substr(8));
            else visit(value);
        });
        if (count != keys.size()) throw_damaged();
    }

    std::vector<ranked_node> all_partitions() {
        std::vector<ranked_node> partitions;
        each_child(0, [&](node_view const& branch) {
            each_child(branch.number, [&](node_view const& child) {
                partitions.push_back({0, branch.number, child.number, child.rows, child.parts});
            });
        });
        return partitions;
    }

private:
    exec::sql_view const& view_;
    tree_keys const& keys_;
};

}  // namespace phantomdb::vectors
