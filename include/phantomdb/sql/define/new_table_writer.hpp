/// @file Defines `new_table_writer`, which writes the rows of a table that no other session sees yet only once.
#pragma once

#include <phantomdb/sql/define/index_build.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>

namespace phantomdb::sql {

/// The first megabytes are writes of the session's transaction. The other rows are committed ahead (index_build.hpp), so
/// they need neither a large write set nor a staged commit.
///
/// Those rows go only with their table, so every rollback that undoes the statement must also undo the table's creation.
/// One statement owns the writer, and its arguments must outlive it.
class new_table_writer {
public:
    new_table_writer(session_context& session, schema::table_layout const& layout, exec::table_writer& own_writes)
        : session_(&session), layout_(&layout), own_writes_(&own_writes), can_commit_ahead_(can_commit_ahead()) {}

    void insert(schema::row_reference row) {
        if (ahead_ && !has_own_key(row)) return ahead_->insert(*layout_, row);
        pending_bytes_ += own_writes_->insert(*layout_, row).size();
        pending_bytes_ += own_writes_->written_row().size();
        if (pending_bytes_ > most_pending_bytes && can_commit_ahead_ && !ahead_)
            ahead_.emplace(*session_, layout_->table->id, layout_->table->method, true);
    }

    /// Commits the last rows, and lets the transaction see all of them.
    void finish() {
        if (ahead_) ahead_->finish();
    }

private:
    static constexpr std::size_t most_pending_bytes = std::size_t{4} << 20;

    bool can_commit_ahead() const {
        schema::table_descriptor const& table = *layout_->table;
        bool const has_only_rows = std::ranges::all_of(table.indexes, &schema::index_descriptor::primary) &&
                                   std::ranges::all_of(layout_->indexes, &schema::table_layout::index::primary) &&
                                   table.foreign_keys.empty() && table.triggers.empty() && !table.feed.is_on() &&
                                   !layout_->in_partition_tree;
        // An earlier load has committed the table's engine and placement, which the transaction may have changed since.
        if (std::ranges::count(session_->current.unfinished, table.id) != 0) return false;
        // Rows that are committed ahead would go to the root group instead of their own.
        if (session_->transaction()->has_written(cluster::object_rule_key(table.id))) return false;
        // A transaction that has committed ahead cannot be prepared. TRUNCATE erases its span only with the commit.
        return has_only_rows && session_->modes.level == mvcc::isolation::read_committed &&
               session_->shared.configuration.number("max_prepared_transactions") == 0 &&
               !session_->transaction()->has_written(storage::object_prefix(table.id));
    }

    /// Only the transaction knows whether such a key is taken, and its erasure would remove a row that was committed ahead.
    bool has_own_key(schema::row_reference row) {
        if (layout_->is_numbered()) return false;
        // A null has no key, and either writer refuses it.
        auto const is_null = [&](schema::key_part const& part) { return row.nulls[part.column] != 0; };
        if (std::ranges::any_of(layout_->row_key, is_null)) return false;
        key_.clear();
        schema::append_id(key_, layout_->table->id);
        schema::append_columns(key_, layout_->row_key, row);
        return session_->transaction()->has_written(key_);
    }

    session_context* session_;
    schema::table_layout const* layout_;
    exec::table_writer* own_writes_;
    bool can_commit_ahead_;
    std::optional<index_build> ahead_;
    std::size_t pending_bytes_ = 0;
    std::string key_;
};

}  // namespace phantomdb::sql
