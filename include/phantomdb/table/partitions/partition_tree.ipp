/// @file Implements `partition_tree`.
#pragma once

#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/table/writer.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <functional>

namespace phantomdb::exec {

converted_row partition_node::from_root(schema::row_reference row) const {
    converted_row own(table().columns.size());
    for (std::size_t i = 0; i < ordinals.size(); ++i) {
        if (ordinals[i] >= 0) own.put(static_cast<std::size_t>(ordinals[i]), row.at(i));
    }
    return own;
}

converted_row partition_node::to_root(schema::row_reference row) const {
    converted_row of_root(ordinals.size());
    for (std::size_t i = 0; i < ordinals.size(); ++i) {
        if (ordinals[i] >= 0) of_root.put(i, row.at(static_cast<std::size_t>(ordinals[i])));
    }
    return of_root;
}

std::string partition_node::stored_as(schema::table_layout const& root, std::string_view stored) const {
    converted_row row(ordinals.size());
    for (std::size_t i = 0; i < ordinals.size(); ++i) {
        if (ordinals[i] >= 0) row.put(i, layout->read(stored, static_cast<std::size_t>(ordinals[i])));
    }
    std::string bytes;
    root.rows.encode(bytes, row.values.data(), row.nulls.data());
    return bytes;
}

partition_node const* partition_node::child_for(index_rows& computed, schema::row_reference row) const {
    schema::table_layout::index const& key = key_layout->indexes.front();
    computed.admit(*key_layout, key, row);
    boost::container::small_vector<nullable_datum, 4> cells;
    for (schema::key_part const& part : key.parts) cells.push_back(row.at(static_cast<std::size_t>(part.column)));
    auto const position = map->find({cells.data(), cells.size()});
    return position ? children[*position] : nullptr;
}

bool partition_node::contains(index_rows& computed, schema::row_reference row) const {
    return parent == nullptr || (parent->contains(computed, row) && parent->child_for(computed, row) == this);
}

std::shared_ptr<partition_tree const> partition_tree::of(schema::catalog const& catalog, layout_cache& layouts,
                                                         schema::object_id root) {
    if (!layouts.partitions || layouts.partitions->tables_stamp != catalog.tables_stamp())
        layouts.partitions = std::make_shared<partition_cache>(partition_cache{catalog.tables_stamp(), {}});
    auto& tree = layouts.partitions->trees[root];
    if (!tree) tree = std::make_shared<partition_tree const>(catalog, layouts, root);
    return tree;
}

partition_tree::partition_tree(schema::catalog const& catalog, layout_cache& layouts, schema::object_id root) {
    add(catalog, layouts, root, nullptr);
    schema::table_descriptor planned = root_->table();
    add_indexes(planned);
    add_triggers(planned);
    layout_ = std::make_shared<schema::table_layout const>(std::make_shared<schema::table_descriptor const>(planned));
    planned.indexes.clear();
    sampled_layout_ = std::make_shared<schema::table_layout const>(
        std::make_shared<schema::table_descriptor const>(std::move(planned)));
}

partition_node const* partition_tree::add(schema::catalog const& catalog, layout_cache& layouts, schema::object_id id,
                                          partition_node const* parent) {
    partition_node& member = nodes_[id];
    member.layout = layouts.of(catalog.table(id));
    member.parent = parent;
    if (parent == nullptr) root_ = &member;
    auto const &columns = member.table().columns, &of_root = root_->table().columns;
    member.has_root_format = columns.size() == of_root.size();
    for (std::size_t i = 0; i < of_root.size(); ++i) {
        std::int16_t ordinal = schema::ordinal_in(member.table(), root_->table(), static_cast<std::int16_t>(i));
        // In the middle of ALTER TABLE, a partition may still have the old type.
        if (ordinal >= 0 && columns[static_cast<std::size_t>(ordinal)].type.id != of_root[i].type.id) ordinal = -1;
        member.ordinals.push_back(ordinal);
        member.has_root_format =
            member.has_root_format && columns[i].name == of_root[i].name && columns[i].type.id == of_root[i].type.id;
    }
    member.first_leaf = static_cast<std::uint32_t>(leaves_.size());
    if (member.table().is_partitioned()) {
        add_key(member);
        member.children.resize(member.table().children.size());
        for (auto const position : member.map.emplace(catalog, member.table()).in_order())
            member.children[position] = add(catalog, layouts, member.table().children[position], &member);
    } else {
        leaves_.push_back(&member);
    }
    member.end_leaf = static_cast<std::uint32_t>(leaves_.size());
    return &member;
}

void partition_tree::add_key(partition_node& member) {
    auto keyed = std::make_shared<schema::table_descriptor>(member.table());
    keyed->columns = root_->table().columns;
    keyed->indexes = {schema::index_in(root_->table(), member.table(), member.table().partition_key)};
    keyed->indexes[0].id = keyed->id;
    keyed->indexes[0].name = keyed->name;
    for (schema::index_key const& key : keyed->indexes[0].keys) {
        if (!column_of(key)) key_expressions_.push_back(key);
        member.key_columns.push_back(column_of(key).value_or(0));
        if (!is_key_column(member.key_columns.back())) key_columns_.push_back(member.key_columns.back());
    }
    member.key_layout = std::make_shared<schema::table_layout const>(std::move(keyed));
}

std::optional<std::size_t> partition_tree::column_of(schema::index_key const& key) const {
    if (key.has_sort_key()) return std::nullopt;
    if (key.column >= 0) return static_cast<std::size_t>(key.column);
    for (std::size_t i = 0; i < key_expressions_.size(); ++i) {
        if (key_expressions_[i].expression == key.expression) return schema::computed_place(root_->table(), 0) + i;
    }
    return std::nullopt;
}

bool partition_tree::map_index(schema::index_descriptor const& index, bool is_primary) {
    bool is_common = true;
    for (partition_node* const leaf : leaves_) {
        auto const& own = leaf->table().indexes;
        auto const match = std::ranges::find_if(own, [&](schema::index_descriptor const& other) {
            // A primary key is encoded without null markers, so it cannot be merged with other indexes.
            if (other.primary != is_primary || schema::has_documents_by_bytes(leaf->table(), other) ||
                !has_current_keys(other))
                return false;
            return other.parent_index == index.id ||
                   schema::have_same_keys(root_->table(), index, leaf->table(), other, std::equal_to());
        });
        is_common &= match != own.end();
        leaf->indexes.push_back(match == own.end() ? -1 : static_cast<int>(match - own.begin()));
    }
    return is_common;
}

void partition_tree::add_indexes(schema::table_descriptor& planned) {
    for (schema::index_descriptor& index : planned.indexes) {
        if (map_index(index, index.primary) && index.is_valid) continue;
        index.absent_method = std::string(index.method_name());
        index.search_method.clear();
        index.primary = index.unique = false;
    }
    if (leaves_.empty()) return;
    schema::table_descriptor const& first = leaves_.front()->table();
    for (std::size_t i = 0; i < first.indexes.size(); ++i) {
        // BM25 scores of different indexes cannot be compared.
        if (std::ranges::count(leaves_.front()->indexes, static_cast<int>(i)) > 0 ||
            first.indexes[i].search_method == "bm25" || first.indexes[i].is_columnar())
            continue;
        schema::index_descriptor index = schema::index_in(planned, first, first.indexes[i]);
        index.unique = false;  // Different leaves may have the same key.
        if (map_index(index, std::exchange(index.primary, false))) {
            planned.indexes.push_back(std::move(index));
        } else {
            for (partition_node* const leaf : leaves_) leaf->indexes.pop_back();
        }
    }
}

void partition_tree::add_triggers(schema::table_descriptor& planned) const {
    for (partition_node const* const leaf : leaves_) {
        for (schema::trigger_descriptor const& trigger : leaf->table().triggers) {
            auto const is_alike = [&](schema::trigger_descriptor const& other) {
                return other.each_row && other.before == trigger.before && other.events == trigger.events &&
                       other.enabled == trigger.enabled;
            };
            if (trigger.each_row && std::ranges::none_of(planned.triggers, is_alike))
                planned.triggers.push_back(trigger);
        }
    }
}

partition_node const* partition_tree::find(schema::object_id table) const {
    auto const entry = nodes_.find(table);
    return entry == nodes_.end() ? nullptr : &entry->second;
}

partition_node const& partition_tree::descend(index_rows& computed, schema::row_reference row) const {
    for (partition_node const* member = root_;;) {
        partition_node const* const child = member->map ? member->child_for(computed, row) : nullptr;
        if (child == nullptr) return *member;
        member = child;
    }
}

std::uint64_t partition_tree::estimated_rows(sql_view const& view) const {
    constexpr std::size_t leaves_per_call = 32;
    if (row_estimates_++ % (1 + leaves_.size() / leaves_per_call) != 0 && rows_ != 0) return rows_;
    rows_ = 0;
    for (partition_node const* const leaf : leaves_)
        rows_ += view.estimate(storage::object_prefix(leaf->table().id), storage::object_end(leaf->table().id));
    return rows_;
}

}  // namespace phantomdb::exec
