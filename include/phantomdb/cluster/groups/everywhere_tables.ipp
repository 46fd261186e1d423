/// @file Sets and finds the marks of tables that are placed everywhere.
#pragma once

#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/move_fence.hpp>

#include <utility>
#include <vector>

namespace phantomdb::cluster {

bool is_marked_everywhere(group_node const& node, std::uint32_t object) {
    if (object < schema::first_user_id || !node.is_active() || node.map()->rule_of(object) != nullptr) return false;
    return node.root().shard().stored().get(everywhere_key(object)).has_value();
}

bool writes_everywhere_table(group_node const& node, storage::write_batch const& batch) {
    bool is_marked = false;
    std::uint32_t last_object = 0;
    auto const look = [&](std::string_view key, auto&&...) {
        std::uint32_t const object = storage::object_of(key);
        if (std::exchange(last_object, object) != object) is_marked = is_marked || is_marked_everywhere(node, object);
    };
    batch.for_each(look, look, look);
    return is_marked;
}

bool mark_everywhere_tables(group_node& node, std::set<std::uint32_t> tables) {
    std::vector<std::string> obsolete;
    {
        std::string const prefix = group_key(group_key_kind::everywhere);
        storage::database_snapshot const stored = node.root().shard().stored();
        auto cursor = stored.cursor(prefix, codec::prefix_end(prefix));
        for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix); cursor.next()) {
            if (tables.erase(storage::object_of(cursor.key().substr(prefix.size()))) == 0)
                obsolete.emplace_back(cursor.key());
        }
    }
    if (tables.empty() && obsolete.empty()) return true;

    move_transaction transaction(node, {});
    for (std::string const& key : obsolete) transaction.owner.erase(key);
    bool has_all = true;
    for (std::uint32_t const table : tables) {
        std::string const lock = storage::object_prefix(schema::lock_names_id) + storage::object_prefix(table);
        if (transaction.owner.lock(lock, mvcc::lock_mode::update, mvcc::lock_wait::skip))
            transaction.owner.put(everywhere_key(table), {});
        else has_all = false;
    }
    if (!transaction.owner.has_writes()) return false;
    transaction.owner.erase(definition_notice(0));
    transaction.owner.commit();
    return has_all;
}

}  // namespace phantomdb::cluster
