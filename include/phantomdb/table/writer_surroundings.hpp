/// @file Defines what a `table_writer` borrows from its transaction.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/constraints/constraint_checks.hpp>
#include <phantomdb/table/feed/change_feed.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/relation_usage.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/trigger_events.hpp>

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

namespace phantomdb::exec {

struct partition_cache;

/// Layouts of the tables of a catalog, made when first asked for and kept as long as the table is the same. Not thread-safe.
class layout_cache {
public:
    std::shared_ptr<schema::table_layout const> of(std::shared_ptr<schema::table_descriptor const> const& table) {
        auto& found = layouts_[table->id];
        if (!found || found->table != table) found = std::make_shared<schema::table_layout const>(table);
        return found;
    }

    index_rows indexed;
    std::shared_ptr<partition_cache> partitions;  ///< See `partition_tree::of`.

private:
    std::map<schema::object_id, std::shared_ptr<schema::table_layout const>> layouts_;
};

/// What a writer works with; borrowed, and outlives it.
struct writer_surroundings {
    sql_transaction& transaction;
    schema::catalog const& catalog;
    layout_cache& layouts;
    row_numbers& numbers;
    constraint_checks& checks;
    format_settings const& settings;
    /// Tables nobody else can write now (made by this transaction, or locked whole): their rows need no locks.
    std::set<schema::object_id> const* exclusive = nullptr;
    /// The default of a column, for ON DELETE SET DEFAULT; may be empty (then 0A000).
    std::function<value(schema::table_descriptor const&, std::size_t column)> default_of;
    usage_counters* usage = nullptr;  ///< where changes are counted; null: nowhere
    /// Computes generated columns and checks CHECK conditions (23514) of a row that the writer changes by itself; text it makes
    /// goes to the arena. May be empty: then neither is done.
    std::function<void(schema::table_layout const&, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                       arena&)>
        apply_rules{};
    /// The statement changes tables in several places: a row that one refers to may be removed by another one.
    bool several_changes = false;
    bool as_replica = false;  ///< `session_replication_role` is `replica`: foreign keys neither check nor act.
    trigger_events* triggers = nullptr;  ///< null: tables with triggers are refused
    /// Locks a table that a foreign key's action is about to write, and throws where its definition has changed. May be empty.
    std::function<void(schema::table_descriptor const&)> lock_table{};
    change_source const* source = nullptr;  ///< null: the changes are made here and now
};

}  // namespace phantomdb::exec
