/// @file Defines `table_changes`, which a session passes to the usage statistics when it commits.
#pragma once

#include <cstdint>

namespace phantomdb::sql {

/// What a transaction has done to a table, since it truncated it where it did.
struct table_changes {
    bool truncated = false;
    std::uint64_t inserted = 0;  ///< rows; only counted where it was truncated
    std::uint64_t replaced = 0;  ///< rows updated or deleted
    std::uint64_t buried = 0;    ///< what the engine of a truncated table counts so once the commit is done
};

}  // namespace phantomdb::sql
