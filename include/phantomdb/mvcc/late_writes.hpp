/// @file Defines `late_writes`: values that a transaction adds to, and that are computed only when it commits.
///
/// The transaction holds a `share` lock on such a key, as others may who add to it, too. Among its writes it has the value as it sees it:
/// that of its snapshot, with its own additions. What values mean is known above this layer: table/reservations/reservations.hpp.
#pragma once

#include <phantomdb/storage/write_batch.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::mvcc {

/// Sorted keys whose values a commit has changed by additions alone; null: none.
using added_keys = std::shared_ptr<std::vector<std::string> const>;

/// What the host has to know of a commit with late writes.
struct late_commit {
    added_keys keys;
    /// Commits that may not be durable yet, and whose additions its values include. It has to be refused if one of them was.
    std::vector<storage::lsn_type> builds_on;
    /// Called by the committing thread once the batch has its place in the log. Does not throw.
    std::function<void(storage::lsn_type)> on_logged;
};

/// Belongs to one transaction, which ends it before it releases its locks. Ending gives back whatever was not committed.
template <class Transaction>
class late_writes {
public:
    virtual ~late_writes() = default;

    /// Whether the value of `key` is still to be computed.
    virtual bool has(std::string_view key) const = 0;
    virtual bool empty() const = 0;

    /// The snapshot is a newer one: writes the values again that others may have added to.
    virtual void follow_snapshot(Transaction& transaction) = 0;
    /// Makes ordinary writes of the keys that begin with `prefix`, which waits for all others who add to them. Throws as `lock` does.
    virtual void settle(Transaction& transaction, std::string_view prefix) = 0;

    /// As the transaction's members of the same names.
    virtual void rollback_to(std::size_t savepoint) noexcept = 0;
    virtual void release(std::size_t savepoint) noexcept = 0;

    /// Writes the final values. Until `on_logged` or the end, others who commit to the same keys wait.
    virtual late_commit const& begin_commit(Transaction& transaction) = 0;
    virtual void committed() noexcept = 0;
};

}  // namespace phantomdb::mvcc
