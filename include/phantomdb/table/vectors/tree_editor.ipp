/// @file Adds and removes rows, and keeps partitions and branches within their sizes.
///
/// Codes depend on their centroid, so moving a row means reading it from the table. That row may be newer than its code,
/// or gone. It then has an inbox entry, which overrides the partitions until a later step handles it.
#pragma once

#include <phantomdb/table/vectors/clustering.hpp>
#include <phantomdb/table/vectors/tree_editor.hpp>

namespace phantomdb::vectors {

tree_editor::tree_editor(exec::index_reference target, indexed_rows& rows, exec::sql_view const& view,
                         tree_keys const& keys)
    : target_(target), rows_(rows), view_(view), keys_(keys), header_(keys.read_header(view)) {}

std::set<std::uint32_t>& tree_editor::children_of(std::uint32_t parent) {
    auto const known = children_.try_emplace(parent);
    if (!known.second) return known.first->second;
    keys_.each_child(view_, parent, [&](node_view const& child) {
        if (child.centroid.size() != sizeof(float) + 2 * rows_.points.size()) throw_damaged();
        known.first->second.insert(child.number);
        nodes_[child.number] = {parent, child.rows, child.parts, std::string(child.centroid)};
    });
    return known.first->second;
}

void tree_editor::each_child(std::uint32_t parent, function_ref<void(node_view const&)> visit) {
    for (std::uint32_t const number : children_of(parent)) {
        node const& child = nodes_.at(number);
        visit({number, child.rows, child.parts, child.centroid});
    }
}

std::vector<coded_row>& tree_editor::members_of(std::uint32_t partition) {
    // A locator does not name the branch, so that splitting a branch changes no locators.
    for (std::uint32_t const branch : children_of(0)) {
        if (nodes_.contains(partition)) break;
        children_of(branch);
    }
    if (!nodes_.contains(partition)) throw_damaged();
    node& owner = nodes_.at(partition);
    owner.is_changed = true;
    if (owner.members) return *owner.members;
    owner.members.emplace();
    ranked_node const stored{0, owner.parent, partition, owner.rows, owner.parts};
    stored_tree(view_, keys_)
        .read(
            {&stored, 1}, [](std::string_view) {},
            [&](std::string_view bytes) {
                code_block const block(owner.stored_blocks.emplace_back(bytes), rows_.points.size());
                for (std::size_t i = 0; i < block.size(); ++i) owner.members->push_back(block[i]);
            });
    return *owner.members;
}

std::vector<std::uint32_t> tree_editor::nearest_partitions(point const& position, std::size_t count) {
    auto const gap = [&](std::string_view centroid) { return squared_gap_to_coarse(position, centroid); };
    partition_order order(*this, gap);
    std::vector<std::uint32_t> nearest;
    for (auto next = order.next(); next && nearest.size() < count; next = order.next()) nearest.push_back(next->number);
    return nearest;
}

std::uint32_t tree_editor::add_node(std::uint32_t parent, point const& centroid) {
    if (header_.last_number == UINT32_MAX)
        throw error(errc::program_limit_exceeded, "a vector index has used all partition numbers")
            .with_hint("Rebuild it with REINDEX.");
    std::uint32_t const number = ++header_.last_number;
    children_of(parent).insert(number);
    nodes_[number] = {parent, 0, 0, make_coarse(centroid), true};
    return number;
}

std::uint32_t tree_editor::add_partition(point const& centroid) {
    std::pair<float, std::uint32_t> best(HUGE_VALF, 0);
    each_child(0, [&](node_view const& branch) {
        best = std::min(best, {squared_gap_to_coarse(centroid, branch.centroid), branch.number});
    });
    std::uint32_t const number = add_node(best.second != 0 ? best.second : add_node(0, centroid), centroid);
    nodes_.at(number).members.emplace();
    return number;
}

void tree_editor::detach(std::uint32_t number) {
    std::uint32_t const parent = nodes_.at(number).parent;
    children_of(parent).erase(number);
    erased_keys_.push_back(keys_.node(parent, number));
}

void tree_editor::add_row(std::uint32_t partition, std::string const& id, point const& position,
                          point const& centroid) {
    std::vector<coded_row>& members = members_of(partition);
    members.emplace_back(id, position.data(), centroid);
    if (members.size() > max_members) overfull_.insert(partition);
    locators_[id] = partition;
    ++header_.rows;
}

std::set<std::uint32_t> tree_editor::remove_rows(std::span<std::string const> ids) {
    std::vector<std::string> keys(ids.size());
    for (std::size_t i = 0; i < ids.size(); ++i) keys[i] = keys_.row(section::locators, ids[i]);
    std::set<std::uint32_t> shrunk;
    each_value(view_, keys, codec::wanted_values::raw(), [&](std::size_t i, std::string_view locator) {
        std::vector<coded_row>& members = members_of(*shrunk.insert(load<std::uint32_t>(locator)).first);
        auto const member = std::ranges::find(members, ids[i], &coded_row::row);
        if (member == members.end()) throw_damaged();
        std::iter_swap(member, members.end() - 1);  // The blocks in between stay as they are.
        members.pop_back();
        locators_[ids[i]] = 0;
        --header_.rows;
    });
    return shrunk;
}

void tree_editor::insert_rows(std::span<std::string const> ids) {
    std::vector<point> const points = rows_.fetch(target_, view_, keys_.prefix(), ids);
    for (std::size_t i = 0; i < ids.size(); ++i) {
        if (points[i].empty()) continue;
        std::vector<std::uint32_t> const nearest = nearest_partitions(points[i], 1);
        std::uint32_t const partition = nearest.empty() ? add_partition(points[i]) : nearest[0];
        add_row(partition, ids[i], points[i], point_of_coarse(nodes_.at(partition).centroid));
    }
}

void tree_editor::dissolve(std::uint32_t partition, std::vector<std::string>& ids) {
    for (coded_row& member : members_of(partition)) {
        locators_[ids.emplace_back(std::move(member.row))] = 0;
        --header_.rows;
    }
    for (std::size_t part = 0; part < nodes_.at(partition).parts; ++part)
        erased_keys_.push_back(keys_.codes(partition, part));
    detach(partition);
    nodes_.erase(partition);
    overfull_.erase(partition);
}

/// The neighbors take part, because the new centroids may be nearer to some of their rows.
void tree_editor::split_partition(std::uint32_t partition) {
    constexpr std::size_t neighbors = 4;
    point const centroid = point_of_coarse(nodes_.at(partition).centroid);
    std::vector<std::string> ids;
    dissolve(partition, ids);
    for (std::uint32_t const neighbor : nearest_partitions(centroid, neighbors)) dissolve(neighbor, ids);
    std::vector<point> points = rows_.fetch(target_, view_, keys_.prefix(), ids);
    for (std::size_t i = 0; i < ids.size(); ++i) {
        if (points[i].empty()) ids[i].clear();
    }
    std::erase(ids, std::string());
    std::erase(points, point());
    for (point_cluster const& part : bounded_clusters(points)) {
        std::uint32_t const number = add_partition(part.centroid);
        point const stored = point_of_coarse(nodes_.at(number).centroid);
        for (std::size_t const member : part.members) add_row(number, ids[member], points[member], stored);
    }
}

/// An empty branch disappears.
void tree_editor::split_branch(std::uint32_t branch) {
    std::vector<std::uint32_t> partitions;
    std::vector<point> centroids;
    each_child(branch, [&](node_view const& child) {
        partitions.push_back(child.number);
        centroids.push_back(point_of_coarse(child.centroid));
    });
    for (point_cluster const& part : bounded_clusters(centroids)) {
        std::uint32_t const parent = add_node(0, part.centroid);
        for (std::size_t const member : part.members) {
            std::uint32_t const number = partitions[member];
            detach(number);
            children_[parent].insert(number);
            nodes_.at(number).parent = parent;
            nodes_.at(number).is_changed = true;
        }
    }
    detach(branch);
    nodes_.erase(branch);
}

void tree_editor::update(std::span<std::string const> ids) {
    header_.changes += ids.size();
    std::set<std::uint32_t> const shrunk = remove_rows(ids);
    insert_rows(ids);
    for (std::uint32_t const partition : shrunk) {
        if (members_of(partition).size() >= min_members) continue;
        std::vector<std::string> orphans;
        dissolve(partition, orphans);
        insert_rows(orphans);
    }
    while (!overfull_.empty()) split_partition(*overfull_.begin());
    for (std::uint32_t const branch : std::set(children_of(0))) {
        auto const known = children_.find(branch);
        if (known != children_.end() && (known->second.empty() || known->second.size() > max_members))
            split_branch(branch);
    }
}

tree_header tree_editor::write(exec::sql_transaction& transaction) {
    for (std::string const& key : erased_keys_) transaction.erase(key);
    for (auto& [number, changed] : nodes_) {
        if (!changed.is_changed) continue;
        if (changed.members) {
            std::vector<std::string> const blocks = make_code_blocks(*changed.members);
            for (std::size_t part = 0; part < std::max<std::size_t>(blocks.size(), changed.parts); ++part) {
                if (part >= blocks.size()) transaction.erase(keys_.codes(number, part));
                else if (part >= changed.parts || blocks[part] != changed.stored_blocks[part])
                    transaction.put(keys_.codes(number, part), blocks[part]);
            }
            changed.rows = static_cast<std::uint32_t>(changed.members->size());
            changed.parts = static_cast<std::uint32_t>(blocks.size());
        }
        transaction.put(keys_.node(changed.parent, number),
                        node_view{number, changed.rows, changed.parts, changed.centroid}.bytes());
    }
    for (auto const& [id, partition] : locators_) {
        if (partition == 0) transaction.erase(keys_.row(section::locators, id));
        else transaction.put(keys_.row(section::locators, id), bytes_of(partition));
    }
    if (children_of(0).empty()) transaction.erase(keys_.header());
    else transaction.put(keys_.header(), bytes_of(header_));
    return header_;
}

}  // namespace phantomdb::vectors
