/// @file Defines `mapped_tables`: what a snapshot's shards say of a statement's tables.
#pragma once

#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/fragments.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::exec {

/// Borrows both.
class mapped_tables final : public plan::table_places {
public:
    mapped_tables(cluster::placed_rows const& rows, std::vector<table_binding> const& tables)
        : rows_(rows), tables_(tables) {}

    kind place_of(query::node table, query::node index) const override {
        if (tables_[table].produce || tables_[table].partitions) return kind::elsewhere;
        schema::table_layout const& layout = *tables_[table].layout;
        bool const is_secondary = index != query::none && !layout.indexes[index].primary;
        if (is_secondary && layout.table->indexes[index].needs_session()) return kind::elsewhere;
        cluster::object_placement const placement = placement_of(table);
        if (placement.stays_here) return kind::elsewhere;
        if (placement.family == 0) {
            bool const has_placed_index = is_secondary && rows_.placement_of(layout.indexes[index].id).family != 0;
            return has_placed_index ? kind::elsewhere : kind::everywhere;
        }
        return is_secondary ? kind::elsewhere : kind::cut;  // an index has other homes than its rows
    }

    /// O(shards of the tables).
    std::size_t shared_key_columns(query::node table, query::node other) const override {
        cluster::object_placement const placement = placement_of(table), other_placement = placement_of(other);
        if (placement.family != other_placement.family) return 0;
        auto const &key = tables_[table].layout->row_key, &other_key = tables_[other].layout->row_key;
        auto const is_written_alike = [](schema::key_part const& a, schema::key_part const& b) {
            auto const plain = [](type_id type) { return type == type_id::varchar ? type_id::text : type; };
            return plain(a.type) == plain(b.type) && a.type != type_id::jsonb &&
                   a.order.descending == b.order.descending;
        };
        auto const alike =
            static_cast<std::size_t>(std::ranges::mismatch(key, other_key, is_written_alike).in1 - key.begin());
        std::size_t needed = 1;
        if (placement.is_hashed) {
            needed = hashed_columns(placement, key);
            if (needed != hashed_columns(other_placement, other_key)) return 0;
        }
        for (std::string const& point : rows_.split_points(placement.family))
            needed = std::max(needed, columns_in(point, key));
        return needed <= alike ? needed : 0;
    }

    bool interleaves(query::node table) const override { return placement_of(table).is_hashed; }

    query::node key_column(query::node table, std::size_t position) const override {
        return tables_[table].layout->row_key[position].column;
    }

private:
    cluster::object_placement placement_of(query::node table) const {
        return rows_.placement_of(tables_[table].layout->table->id);
    }

    static std::size_t hashed_columns(cluster::object_placement const& placement,
                                      std::vector<schema::key_part> const& key) {
        return placement.hashed_columns != 0 ? placement.hashed_columns : key.size();
    }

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

    cluster::placed_rows const& rows_;
    std::vector<table_binding> const& tables_;
};

}  // namespace phantomdb::exec
