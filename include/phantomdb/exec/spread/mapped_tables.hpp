/// @file Defines `mapped_tables`: what a map of shards says of a statement's tables.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/fragments.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::exec {

/// Borrows both.
class mapped_tables final : public plan::table_places {
public:
    mapped_tables(cluster::shard_map const& map, std::vector<table_binding> const& tables)
        : map_(map), tables_(tables) {}

    kind place_of(query::node table, query::node index) const override {
        if (tables_[table].produce || tables_[table].partitions) return kind::elsewhere;
        schema::table_layout const& layout = *tables_[table].layout;
        bool const is_secondary = index != query::none && !layout.indexes[index].primary;
        if (is_secondary && layout.table->indexes[index].needs_session()) return kind::elsewhere;
        if (root_of(table) == 0)
            return !is_secondary || map_.root_of(layout.indexes[index].id) == 0 ? kind::everywhere : kind::elsewhere;
        return is_secondary ? kind::elsewhere : kind::cut;  // an index has other homes than its rows
    }

    /// O(shards of the tables).
    std::size_t shared_key_columns(query::node table, query::node other) const override {
        if (root_of(table) != root_of(other)) return 0;
        auto const &key = tables_[table].layout->row_key, &other_key = tables_[other].layout->row_key;
        auto const is_written_alike = [](schema::key_part const& a, schema::key_part const& b) {
            auto const plain = [](type_id type) { return type == type_id::varchar ? type_id::text : type; };
            return plain(a.type) == plain(b.type) && a.type != type_id::jsonb &&
                   a.order.descending == b.order.descending;
        };
        auto const alike =
            static_cast<std::size_t>(std::ranges::mismatch(key, other_key, is_written_alike).in1 - key.begin());
        std::string const prefix = storage::object_prefix(root_of(table));
        auto const& shards = map_.shards();
        std::size_t needed = 1;
        for (auto shard = std::ranges::lower_bound(shards, prefix, {}, &cluster::placed_shard::from);
             shard != shards.end() && shard->from.starts_with(prefix); ++shard)
            needed = std::max(needed, columns_in(std::string_view(shard->from).substr(prefix.size()), key));
        return needed <= alike ? needed : 0;
    }

    query::node key_column(query::node table, std::size_t position) const override {
        return tables_[table].layout->row_key[position].column;
    }

private:
    schema::object_id root_of(query::node table) const { return map_.root_of(tables_[table].layout->table->id); }

    /// How many columns a cut reaches into; one more than `key` has if it is longer than that.
    static std::size_t columns_in(std::string_view cut, std::vector<schema::key_part> const& key) {
        std::size_t count = 0;
        try {
            while (!cut.empty() && count++ < key.size())
                codec::skip_key(cut, key[count - 1].type, key[count - 1].order);
        } catch (error const&) {  // it ends inside this column
        }
        return count;
    }

    cluster::shard_map const& map_;
    std::vector<table_binding> const& tables_;
};

}  // namespace phantomdb::exec
