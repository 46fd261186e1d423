/// @file Defines `constraint_checks`: references between rows that are still to be checked, now or at the commit.
#pragma once

#include <phantomdb/schema/descriptor.hpp>

#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <utility>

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
    bool removed = false;           ///< parent_row: erased, not updated
    std::uint32_t deferred_at = 0;  ///< Set by `constraint_checks::defer`.
    std::string next{};             ///< parent_row, updated: the stored row as it is now
};

/// The checks of one transaction that wait for its commit, and what SET CONSTRAINTS said. Not thread-safe.
class constraint_checks {
public:
    /// What SET CONSTRAINTS said, and all else that a savepoint has to remember.
    struct modes {
        int all = -1;             ///< 1 deferred, 0 immediate, -1 as each key says
        std::uint32_t clock = 0;  ///< Advances whenever a check enters or leaves `waiting`.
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
    void set_all(bool deferred) { said_ = {deferred, said_.clock, {}}; }
    void set(schema::object_id table, std::string const& name, bool deferred) { said_.named[{table, name}] = deferred; }

    modes const& said() const { return said_; }
    /// As they were made: the next transaction can have them.
    bool are_new() const { return said_.clock == 0 && said_.all < 0 && said_.named.empty(); }

    void defer(pending_check check) {
        check.deferred_at = ++said_.clock;
        waiting.push_back(std::move(check));
    }
    /// Removes the waiting checks that `is_wanted` selects, and returns them. A rollback to an earlier savepoint makes
    /// them wait again.
    template <class Predicate>
    std::list<pending_check> take(Predicate const& is_wanted) {
        std::list<pending_check> selected;
        for (auto at = waiting.begin(); at != waiting.end();) {
            auto const check = at++;
            if (!is_wanted(*check)) continue;
            taken_.emplace_back(++said_.clock, *check);
            selected.splice(selected.end(), waiting, check);
        }
        return selected;
    }
    /// Forgets the waiting checks and the mode of a constraint that is dropped.
    void drop_constraint(schema::object_id table, std::string const& name) {
        take([&](pending_check const& check) { return check.table == table && check.foreign_key == name; });
        said_.named.erase({table, name});
    }
    /// Makes the waiting checks and the mode of a constraint follow its new name.
    void rename_constraint(schema::object_id table, std::string const& from, std::string const& to) {
        auto const is_its = [&](pending_check const& check) {
            return check.table == table && check.foreign_key == from;
        };
        for (pending_check& check : take(is_its)) {
            check.foreign_key = to;
            defer(std::move(check));
        }
        if (auto const mode = said_.named.extract({table, from})) set(table, to, mode.mapped());
    }

    /// Returns to the state of a savepoint that was made when `said` held.
    void roll_back_to(modes said) {
        said_ = std::move(said);
        auto const is_older = [](pending_check const& a, pending_check const& b) {
            return a.deferred_at < b.deferred_at;
        };
        std::list<pending_check> restored;
        for (; !taken_.empty() && taken_.back().first > said_.clock; taken_.pop_back())
            restored.push_back(std::move(taken_.back().second));
        restored.sort(is_older);
        waiting.merge(restored, is_older);
        while (!waiting.empty() && waiting.back().deferred_at > said_.clock) waiting.pop_back();
    }

    std::list<pending_check> waiting;  ///< Ordered by `deferred_at`.
    bool is_rehearsal = false;         ///< The writer only collects lock requests (table/lock_batches.hpp).

private:
    std::list<std::pair<std::uint32_t, pending_check>> taken_;  ///< With the clock at which each was taken.
    modes said_;
};

}  // namespace phantomdb::exec
