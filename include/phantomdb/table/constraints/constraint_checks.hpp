/// @file Defines `constraint_checks`: references between rows that are still to be checked, now or at the commit.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/schema/object_id.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::storage {
class record_buffer;
struct spill_account;
}  // namespace phantomdb::storage

namespace phantomdb::exec {

/// A look at a foreign key that has to wait for the end of the statement or of the transaction. What it finds then counts:
/// a check whose row is gone passes. It names the row as the table is stored now, so it must run before a rewrite.
struct pending_check {
    enum class kind : std::uint8_t {
        child_row,   ///< a referencing row was written: `bytes` is its row key
        parent_row,  ///< a referenced row was changed or removed: `bytes` is the stored row as it was
        unique_key,  ///< a deferrable index may have duplicates: `bytes` is what their entries begin with
        exclusion,   ///< A row may violate an exclusion constraint: `bytes` is the index's ID and the row key.
    };
    kind what = kind::child_row;
    schema::object_id table = 0;  ///< the referencing table, which has the foreign key
    std::string foreign_key;      ///< its name
    std::string bytes;
    bool removed = false;  ///< parent_row: erased, not updated
    std::string next{};    ///< parent_row, updated: the stored row as it is now

    std::string packed() const;
    static pending_check unpack(std::string_view record);
};

/// The checks of one transaction that wait for its commit, and what SET CONSTRAINTS said. Not thread-safe.
/// The checks are numbered records that can spill, so their calls throw the errors of `storage::spill_file`.
class constraint_checks {
public:
    /// What SET CONSTRAINTS said, and all else that a savepoint has to remember.
    struct modes {
        int all = -1;  ///< 1 deferred, 0 immediate, -1 as each key says
        std::size_t deferred = 0,
                    taken = 0;  ///< These count the checks so far, and the ranges that `take` has removed.
        std::map<std::pair<schema::object_id, std::string>, bool> named;
    };

    /// Of a foreign key or an index.
    template <class Key>
    bool is_deferred(schema::object_id table, Key const& key) const {
        if (!key.deferrable) return false;
        if (auto named = said_.named.find({table, key.name}); named != said_.named.end()) return named->second;
        if (said_.all >= 0) return said_.all == 1;
        return key.initially_deferred;
    }
    void set_all(bool deferred) { said_ = {deferred, said_.deferred, said_.taken, {}}; }
    void set(schema::object_id table, std::string const& name, bool deferred) { said_.named[{table, name}] = deferred; }

    modes const& said() const { return said_; }
    /// As they were made: the next transaction can have them.
    bool are_new() const { return records_ == nullptr && said_.all < 0 && said_.named.empty(); }

    bool has_waiting() const { return !waiting_.empty(); }
    void defer(pending_check const& check, storage::spill_account* account);
    /// Removes the oldest waiting check for good.
    pending_check pop();
    /// Removes the waiting checks that `is_wanted` selects, and then visits them. A rollback to an earlier savepoint
    /// makes them wait again.
    void take(function_ref<bool(pending_check const&)> is_wanted, function_ref<void(pending_check)> visit);
    /// Forgets the waiting checks and the mode of a constraint that is dropped.
    void drop_constraint(schema::object_id table, std::string const& name);
    /// Makes the waiting checks and the mode of a constraint follow its new name.
    void rename_constraint(schema::object_id table, std::string const& from, std::string const& to);
    /// Returns to the state of a savepoint that was made when `said` held.
    void roll_back_to(modes said);

    bool is_rehearsal = false;  ///< The writer only collects lock requests (table/lock_batches.hpp).

private:
    using ranges = std::map<std::size_t, std::size_t>;  // It maps the end of each range of numbers to its start.

    std::shared_ptr<storage::record_buffer> records_;
    ranges waiting_;
    std::vector<ranges::node_type> taken_;  // A rollback needs no memory to put them back.
    modes said_;
};

}  // namespace phantomdb::exec
