/// @file Defines `row_recheck`, which tests a statement's predicates on the newest version of a row (PostgreSQL's EvalPlanQual).
///
/// It copies one input row of the operator and replaces the columns of the changed table. The rows that it was joined with stay as
/// they are, and subqueries still read the statement's snapshot.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// A table whose rows an operator changes or locks, and the positions of its columns in the operator's input.
struct claimed_table {
    struct column {
        std::size_t position, ordinal;
        std::string_view name;
    };

    std::size_t key_position = 0;
    mvcc::lock_mode mode = mvcc::lock_mode::update;
    mvcc::lock_wait wait = mvcc::lock_wait::block;
    std::vector<column> columns{};
    bool has_descendants = false;  ///< A row may belong to a child table, whose columns are found by name.
};

/// Belongs to one operator, and serves one running statement at a time.
class row_recheck {
public:
    enum class result : std::uint8_t { matches, fails, needs_restart };

    std::vector<claimed_table> tables;
    std::vector<table_binding> const* bindings = nullptr;  ///< The statement's tables; borrowed.
    bool has_partitions = false;                           ///< One of them is partitioned.
    /// Empty if the statement can only restart. Most plans never meet a changed row, so this is called when the first one does.
    std::function<conjunction()> compile_predicates;
    std::vector<std::size_t> fixed_positions;  ///< The statement restarts if one of these columns has changed.

    void compile() {
        if (!predicates_) predicates_ = compile_predicates();
    }

    /// Starts with a copy of `original`, whose text stays borrowed.
    void begin(chunk_row original) {
        std::size_t const width = original.rows->columns.size();
        values_.resize(width);
        nulls_.resize(width);
        row_.columns.resize(width);
        for (std::size_t i = 0; i < width; ++i) {
            put(i, original.at(i));
            row_.columns[i] = {&values_[i], &nulls_[i], 1, original.rows->columns[i].type};
        }
    }

    /// Replaces the row of `table` by the stored row `bytes` under `key`. Both are borrowed.
    void replace(claimed_table const& table, std::string_view key, std::string_view bytes) {
        schema::table_layout const& layout = layout_of(key);
        put(table.key_position, datum{key});
        for (claimed_table::column const& column : table.columns) {
            int const ordinal = table.has_descendants || layout.in_partition_tree
                                    ? layout.table->find_column(column.name)
                                    : static_cast<int>(column.ordinal);
            if (ordinal >= 0) put(column.position, layout.read(bytes, static_cast<std::size_t>(ordinal)));
        }
    }

    result test(dynamic_context& context, chunk_row original) {
        auto const has_changed = [&](std::size_t i) {
            return !is_same(row_.columns[i].type.id, original.at(i), row_.at(i, 0));
        };
        if (std::ranges::any_of(fixed_positions, has_changed)) return result::needs_restart;
        compile();
        chunk& tested = row();
        predicates_->narrow(context, tested);
        return tested.count == 1 ? result::matches : result::fails;
    }

    /// Returns the layout of the table that stores the row under `key`.
    schema::table_layout const& layout_of(std::string_view key) const {
        schema::object_id const id = storage::object_of(key);
        auto const found = std::ranges::find_if(*bindings, [&](table_binding const& table) {
            return table.partitions ? table.partitions->find(id) != nullptr : table.layout->table->id == id;
        });
        PHANTOMDB_ASSERT(found != bindings->end());
        return found->partitions ? *found->partitions->find(id)->layout : *found->layout;
    }

    /// The copy, as a chunk of one row.
    chunk& row() {
        row_.selection = nullptr;
        row_.count = 1;
        return row_;
    }

    /// Whether two versions of the row under `key` differ in a column that a foreign key could reference.
    bool differ_in_keys(std::string_view key, std::string_view before, std::string_view after) const {
        schema::table_layout const& layout = layout_of(key);
        for (schema::index_descriptor const& index : layout.table->indexes) {
            if (!schema::is_referable(*layout.table, index)) continue;
            for (schema::index_key const& part : index.keys) {
                if (part.column < 0) continue;
                auto const i = static_cast<std::size_t>(part.column);
                if (!is_same(layout.table->columns[i].type.id, layout.read(before, i), layout.read(after, i)))
                    return true;
            }
        }
        return false;
    }

private:
    static bool is_same(type_id type, nullable_datum const& a, nullable_datum const& b) {
        if (a.null || b.null) return a.null == b.null;
        return physical_of(type) == physical::text ? a.value.t == b.value.t : compare(type, a.value, b.value) == 0;
    }

    void put(std::size_t position, nullable_datum const& cell) {
        values_[position] = cell.value;
        nulls_[position] = cell.null;
    }

    std::optional<conjunction> predicates_;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    chunk row_;
};

}  // namespace phantomdb::exec
