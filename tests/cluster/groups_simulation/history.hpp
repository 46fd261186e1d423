/// @file Defines what the clients record for the judge. All moments are those of `world::next_moment`.
#pragma once

#include "cluster/groups_simulation/tables.hpp"

#include <phantomdb/mvcc/options.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

namespace phantomdb::test::groups {

struct recorded_read {
    row_key key;
    std::uint64_t version = row_value::absent;
    cluster::group_time time = 0;  ///< It is 0 for a read of the newest state.
    /// The snapshot was taken after `began`, and the read returned before `ended`.
    std::uint64_t began = 0, ended = 0;
    /// Reads of one statement's snapshot share this number. It is 0 for a read of the newest value under a lock.
    std::uint64_t statement = 0;
    bool is_undone = false;  ///< The transaction has rolled back to a savepoint before it.
};

struct recorded_write {
    row_value value;
    std::uint64_t replaces = row_value::absent;
    bool is_blind = false;  ///< The client does not know what it replaces.
};

/// A rollback to a savepoint restores these.
struct recorded_effects {
    std::map<row_key, recorded_write> writes;
    std::map<row_key, std::uint64_t> locked_versions;  ///< A table's lock counts as a lock on its definition.
};

enum class outcome : std::uint8_t { aborted, committed, unknown };

struct recorded_transaction {
    std::size_t number = 0;
    unsigned client = 0;
    std::uint64_t process = 0;
    mvcc::isolation level = mvcc::isolation::read_committed;
    std::uint64_t began = 0, commit_began = 0, ended = 0;
    outcome result = outcome::aborted;
    std::vector<recorded_read> reads;
    recorded_effects effects;
};

struct history {
    std::deque<recorded_transaction> transactions;
    std::uint64_t last_version = row_value::initial;
};

}  // namespace phantomdb::test::groups
