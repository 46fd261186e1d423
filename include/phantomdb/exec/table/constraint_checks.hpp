/// @file Defines `constraint_checks`: references between rows that are still to be checked, now or at the commit.
#pragma once

#include <phantomdb/schema/descriptor.hpp>

#include <cstdint>
#include <list>
#include <map>
#include <string>

namespace phantomdb::exec {

/// A look at a foreign key that has to wait for the end of the statement or of the transaction. What it finds then counts:
/// a check whose row is gone passes, so nothing need be taken back when writes are.
struct pending_check {
    enum class kind : std::uint8_t {
        child_row,   ///< a referencing row was written: `bytes` is its row key
        parent_row,  ///< a referenced row was changed or removed: `bytes` is the stored row as it was
        unique_key,  ///< a deferrable index may have duplicates: `bytes` is what their entries begin with
    };
    kind what = kind::child_row;
    schema::object_id table = 0;  ///< the referencing table, which has the foreign key
    std::string foreign_key;      ///< its name
    std::string bytes;
    bool removed = false;  ///< parent_row: erased, not updated
    std::string next;      ///< parent_row, updated: the stored row as it is now
};

/// The checks of one transaction that wait for its commit, and what SET CONSTRAINTS said. Not thread-safe.
class constraint_checks {
public:
    /// What SET CONSTRAINTS said.
    struct modes {
        int all = -1;  ///< 1 deferred, 0 immediate, -1 as each key says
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
    void set_all(bool deferred) { said_ = {deferred, {}}; }
    void set(schema::object_id table, std::string const& name, bool deferred) { said_.named[{table, name}] = deferred; }

    modes const& said() const { return said_; }
    /// As they were made: the next transaction can have them.
    bool are_new() const { return waiting.empty() && run.empty() && said_.all < 0 && said_.named.empty(); }
    /// ROLLBACK TO a savepoint that was made when `said` held. What has run since waits again, as it may have failed, or passed
    /// because of rows that are gone now; what had run before passes once more.
    void roll_back_to(modes said) {
        said_ = std::move(said);
        waiting.splice(waiting.end(), run);
    }

    std::list<pending_check> waiting;
    std::list<pending_check> run;  ///< by SET CONSTRAINTS … IMMEDIATE

private:
    modes said_;
};

}  // namespace phantomdb::exec
