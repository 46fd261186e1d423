/// @file Defines `row_set`, a set of rows that spills, for callers that need each answer at once.
///
/// A recursive UNION and a hashed subquery cannot defer rows as `set_filter` does. Rows beyond the budget go to a
/// `write_tree` under their hash, where a lookup may read the spill file.
#pragma once

#include <phantomdb/exec/vector/spill/deferred_rows.hpp>
#include <phantomdb/storage/write_tree.hpp>

namespace phantomdb::exec {

/// One statement uses it. Nulls equal nulls.
class row_set {
public:
    using row = std::span<nullable_datum const>;

    row_set(std::vector<sql_type> const& types, storage::spill_account* account)
        : account_(account), grant_(account), resident_(datum_keys(types)) {}

    bool empty() const { return resident_.size() == 0 && overflow_ == nullptr; }
    bool contains(row cells) const {
        return resident_.find(cells) != group_slots::none || (overflow_ != nullptr && free_slot(cells).empty());
    }

    /// Returns whether the row is new.
    bool insert(row cells) {
        if (overflow_ == nullptr && grant_.covers(peak_bytes(resident_))) return resident_.insert(cells).second;
        if (resident_.find(cells) != group_slots::none) return false;
        if (overflow_ == nullptr) overflow_ = std::make_unique<storage::write_tree>();
        std::string const slot = free_slot(cells);
        if (slot.empty()) return false;
        overflow_->put(slot, row_encoder(types()).encode([cells](std::size_t i) { return cells[i]; }), 1);
        if (overflow_->has_grown()) overflow_->keep_within_budget(account_);
        return true;
    }

private:
    std::vector<sql_type> const& types() const { return resident_.policy().kept().types(); }

    /// Returns the key under which to add the row, or an empty one if the overflow has the row.
    std::string free_slot(row cells) const {
        for (std::uint64_t hash = resident_.policy().hash(cells);; ++hash) {
            std::string slot(4, '\0');  // The tree groups its keys by their first four bytes.
            codec::append_fixed(slot, hash);
            auto const stored = overflow_->get(slot);
            if (!stored) return slot;
            row_decoder other(stored->value);
            bool is_equal = true;
            for (std::size_t i = 0; is_equal && i < cells.size(); ++i) {
                nullable_datum const cell = other.next();
                is_equal = cell.null == cells[i].null &&
                           (cell.null || compare(types()[i].id, cell.value, cells[i].value) == 0);
            }
            if (is_equal) return {};
        }
    }

    storage::spill_account* account_;
    storage::memory_grant grant_;
    group_table<datum_keys> resident_;
    std::unique_ptr<storage::write_tree> overflow_;
};

}  // namespace phantomdb::exec
