/// @file Defines `table_rules`: what a table computes for its rows and asks of them, without SQL.
#pragma once

#include <phantomdb/table/row_program.hpp>

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// Of one version of a table. Immutable.
class table_rules {
public:
    explicit table_rules(std::shared_ptr<schema::table_descriptor const> table);

    std::shared_ptr<schema::table_descriptor const> const& table() const { return table_; }
    /// Whether generated columns and CHECK conditions are all there. `settled`: and mean the same whatever a session has set.
    bool is_whole(bool settled) const { return whole_ && (settled_ || !settled); }

    /// Whether the default of a column means the same whatever a session has set.
    bool is_settled(std::size_t column) const { return columns_[column] && columns_[column]->is_settled(); }

    /// Computes the generated columns, whose text goes to the memory of `call`, and looks at the CHECK conditions: 23514.
    void apply(call_context& call, std::vector<datum>& values, std::vector<std::uint8_t>& nulls) const;
    /// The default of a column; nothing where only SQL can compute it.
    std::optional<value> default_of(call_context& call, std::size_t column, bool settled) const;

private:
    std::shared_ptr<schema::table_descriptor const> table_;
    std::vector<std::optional<row_program>> columns_, checks_;  ///< by column: its default, or what generates it
    bool whole_ = true, settled_ = true;
};

/// The rules of the tables of an open directory. Thread-safe.
class rule_cache {
public:
    std::shared_ptr<table_rules const> of(std::shared_ptr<schema::table_descriptor const> const& table) {
        std::lock_guard const hold(mutex_);
        auto& known = rules_[table->id];
        if (!known || known->table() != table) known = std::make_shared<table_rules const>(table);
        return known;
    }

private:
    std::mutex mutex_;
    std::map<schema::object_id, std::shared_ptr<table_rules const>> rules_;
};

}  // namespace phantomdb::exec
