/// @file Defines `reservation_ledger`: the rows that open transactions have reserved amounts of, in the memory of the node that commits them.
///
/// A row is in the ledger while somebody has a claim on it. Each of these holds a `share` lock, so nobody else changes the row, and the ledger
/// knows it better than the store does: with the commits that are still on their way through the log.
#pragma once

#include <phantomdb/storage/write_batch.hpp>
#include <phantomdb/value/datum.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// What a transaction may end up adding to one column. A rollback to a savepoint can make it any of its sums so far.
struct reserved_amount {
    numeric sum;
    numeric least, most;  ///< of those sums and 0
};
/// One for each of `table_descriptor::reservable`.
using reserved_amounts = std::vector<reserved_amount>;

/// The keys of the rows of one transaction that it may see over an older amount than the newest. Any thread, with the mutex, which is taken last.
struct contended_rows {
    std::mutex mutex;
    std::set<std::string, std::less<>> keys;

    void add(std::string_view key) {
        std::lock_guard const hold(mutex);
        if (!keys.contains(key)) keys.emplace(key);
    }
    void remove(std::string const& key) {
        std::lock_guard const hold(mutex);
        keys.erase(key);
    }
};

struct reserved_row {
    struct content {
        std::string row, tallies;  ///< as they are stored
    };
    struct claim {
        reserved_amounts amounts;
        contended_rows* contended = nullptr;  ///< of the claim's transaction
    };
    struct logged_commit {
        std::uint64_t transaction = 0;
        storage::lsn_type lsn = 0;
        content after;
    };

    /// Held from computing a commit's row until the log has it, so that rows build on each other in the order of the log. A transaction
    /// takes those of its rows in the order of their keys, and before `mutex`.
    std::mutex commit_order;

    std::mutex mutex;                       ///< for what follows
    std::optional<content> committed;       ///< nothing: not read yet
    std::map<std::uint64_t, claim> claims;  ///< by transaction; also of those in `logged`, which may still fail
    std::vector<logged_commit> logged;      ///< in the order of the log; not known to be durable
};

/// Thread-safe. Outlives the rows that it gives out.
class reservation_ledger {
public:
    /// For who holds the row's lock, and lets go of the result before it releases that. What a former epoch has left behind is of no use:
    /// other nodes have written since.
    std::shared_ptr<reserved_row> row_of(std::uint64_t epoch, std::string_view key) {
        auto made = std::make_shared<entry>(*this, place(epoch, key));
        std::lock_guard const hold(mutex_);
        std::weak_ptr<reserved_row>& known = rows_[made->where];
        if (auto row = known.lock()) return row;
        known = made;
        return made;
    }

private:
    using place = std::pair<std::uint64_t, std::string>;

    struct entry : reserved_row {
        entry(reservation_ledger& in, place at) : ledger(in), where(std::move(at)) {}
        ~entry() {
            std::lock_guard const hold(ledger.mutex_);
            auto const known = ledger.rows_.find(where);
            if (known != ledger.rows_.end() && known->second.expired()) ledger.rows_.erase(known);
        }

        reservation_ledger& ledger;
        place const where;
    };

    std::mutex mutex_;
    std::map<place, std::weak_ptr<reserved_row>> rows_;
};

}  // namespace phantomdb::exec
